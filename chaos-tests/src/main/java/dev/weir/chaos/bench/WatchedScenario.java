package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.LoadGenerator;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.messages.Slice;
import dev.weir.node.cli.CommandContext;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * What one console viewer and one scraper cost a node under a storm. The viewer connects before
 * each round, so the result leaves out its first snapshot.
 *
 * <p>The CPU time per read varies by more than the watchers cost. So a second ratio takes the
 * threads that serve the reads as each round's unit of time. Those threads do nothing for watchers.
 * It leaves out the JIT compilers, which work in bursts on both sides.
 */
final class WatchedScenario implements BenchScenario {

  /** That of the shipped {@code prometheus.yml}. A round lasts one interval. */
  private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);

  /** Gets the scrape's code compiled, as on a node that has run for some hours. */
  private static final Duration WARM_UP_SCRAPE_INTERVAL = Duration.ofMillis(50);

  private static final RoundPlan PLAN = new RoundPlan(7, SCRAPE_INTERVAL, 6);
  private static final Threshold TARGET = Threshold.atMost(1.02);
  private static final int READERS = 1_000;
  private static final int MESSAGES = 200;
  private static final int PAGE = 50;
  private static final String LOAD = "1,000 readers";
  private static final String SERVING_POOL = "weir-server";
  private static final double NANOS_PER_MILLI = 1e6;

  /** A round, and the CPU time of the node's thread pools in it. */
  private record Round(RoundResult result, Map<String, Long> poolNanos) {

    static Round of(long node, Supplier<RoundResult> run) {
      ThreadTimes before = ThreadTimes.read(node);
      RoundResult result = run.get();
      return new Round(result, ThreadTimes.read(node).poolsSince(before));
    }

    double microsPerRead() {
      return result.microsPerAnswer(result.cpu().nodeNanos());
    }

    double allPerServing() {
      double all =
          poolNanos.keySet().stream()
              .filter(pool -> !pool.contains("Compiler"))
              .mapToDouble(this::millis)
              .sum();
      return all / millis(SERVING_POOL);
    }

    double millis(String pool) {
      return poolNanos.getOrDefault(pool, 0L) / NANOS_PER_MILLI;
    }
  }

  @Override
  public int run(CommandContext context, BenchOptions options) throws IOException {
    try (SideBySideSetup setup = new SideBySideSetup(context, options, PLAN);
        NodeWatchers watchers = new NodeWatchers(setup.node().admin())) {
      setup.fill(1, MESSAGES);
      ChannelId channel = SideBySideSetup.channel(0);
      Contender reads = SideBySideSetup.weir(_ -> setup.read(channel, Slice.newest(), PAGE));
      LoadGenerator load = new ClosedLoopLoad(READERS);
      AlternatingRounds rounds = setup.rounds();
      watchers.during(WARM_UP_SCRAPE_INTERVAL, () -> rounds.warmUp(LOAD, load, reads));
      Supplier<Round> sample = () -> Round.of(setup.pid(), () -> rounds.sample(LOAD, load, reads));
      List<Round> watched = new ArrayList<>();
      List<Round> alone = new ArrayList<>();
      for (int round = 0; round < options.plan(PLAN).rounds(); round++) {
        // The order changes with each round, so that a drift favours neither side.
        for (boolean isWatched : List.of(round % 2 == 0, round % 2 != 0)) {
          if (isWatched) {
            watchers.during(SCRAPE_INTERVAL, () -> watched.add(sample.get()));
          } else {
            alone.add(sample.get());
          }
        }
        BenchScenario.progress(context)
            .accept(
                "round %d: %.3f µs per read watched, %.3f µs alone"
                    .formatted(
                        round + 1,
                        watched.getLast().microsPerRead(),
                        alone.getLast().microsPerRead()));
      }
      return report(watched, alone, rounds.warnings()).print(context.output());
    }
  }

  private static BenchReport report(List<Round> watched, List<Round> alone, List<String> warnings) {
    Map<String, List<RoundResult>> results = new LinkedHashMap<>();
    results.put("watched", watched.stream().map(Round::result).toList());
    results.put("alone", alone.stream().map(Round::result).toList());
    SidesTable sides = new SidesTable();
    sides.add(LOAD, results);
    List<MeasuredRatio> ratios =
        List.of(
            MeasuredRatio.of(
                "watched",
                "node CPU per read, with a viewer and a scraper ÷ without",
                values(watched, Round::microsPerRead),
                values(alone, Round::microsPerRead),
                TARGET),
            MeasuredRatio.of(
                "watched_threads",
                "node CPU per CPU of its serving threads, with a viewer and a scraper ÷ without",
                values(watched, Round::allPerServing),
                values(alone, Round::allPerServing),
                TARGET));
    return new BenchReport(
        "watched", ratios, List.of(sides.table(), pools(watched, alone)), warnings);
  }

  /** Lists the pools that take a millisecond or more of a watched round. */
  private static ResultTable pools(List<Round> watched, List<Round> alone) {
    List<List<Object>> rows = new ArrayList<>();
    for (String pool : watched.getLast().poolNanos().keySet()) {
      double with = MeasuredRatio.median(values(watched, round -> round.millis(pool)));
      double without = MeasuredRatio.median(values(alone, round -> round.millis(pool)));
      if (with >= 1) {
        rows.add(List.of(pool, with, without));
      }
    }
    return new ResultTable("threads", List.of("pool", "watched_cpu_ms", "alone_cpu_ms"), rows);
  }

  private static List<Double> values(List<Round> rounds, ToDoubleFunction<Round> value) {
    return rounds.stream().mapToDouble(value).boxed().toList();
  }
}

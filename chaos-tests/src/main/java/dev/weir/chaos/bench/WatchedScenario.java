package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.LoadGenerator;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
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

/**
 * What one console viewer and one scraper cost a node under a storm. The viewer connects before
 * each round, so the result leaves out its first snapshot.
 */
final class WatchedScenario implements BenchScenario {

  /** That of the shipped {@code prometheus.yml}. A round lasts one interval. */
  private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);

  /** Gets the scrape's code compiled, as on a node that has run for some hours. */
  private static final Duration WARM_UP_SCRAPE_INTERVAL = Duration.ofMillis(50);

  private static final RoundPlan PLAN = new RoundPlan(5, SCRAPE_INTERVAL, 4);
  private static final int READERS = 1_000;
  private static final int MESSAGES = 200;
  private static final int PAGE = 50;
  private static final String LOAD = "1,000 readers";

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
      List<RoundResult> watched = new ArrayList<>();
      List<RoundResult> alone = new ArrayList<>();
      for (int round = 0; round < options.plan(PLAN).rounds(); round++) {
        // The order changes with each round, so that a drift favours neither side.
        for (boolean isWatched : List.of(round % 2 == 0, round % 2 != 0)) {
          if (isWatched) {
            watchers.during(SCRAPE_INTERVAL, () -> watched.add(rounds.sample(LOAD, load, reads)));
          } else {
            alone.add(rounds.sample(LOAD, load, reads));
          }
        }
        BenchScenario.progress(context)
            .accept(
                "round %d: %.3f µs per read watched, %.3f µs alone"
                    .formatted(round + 1, cost(watched.getLast()), cost(alone.getLast())));
      }
      return report(watched, alone, rounds.warnings()).print(context.output());
    }
  }

  private static BenchReport report(
      List<RoundResult> watched, List<RoundResult> alone, List<String> warnings) {
    Map<String, List<RoundResult>> results = new LinkedHashMap<>();
    results.put("watched", watched);
    results.put("alone", alone);
    SidesTable sides = new SidesTable();
    sides.add(LOAD, results);
    MeasuredRatio ratio =
        MeasuredRatio.of(
            "watched",
            "node CPU per read, with a viewer and a scraper ÷ without",
            SidesTable.values(results, "watched", WatchedScenario::cost),
            SidesTable.values(results, "alone", WatchedScenario::cost),
            Threshold.atMost(1.02));
    return new BenchReport("watched", List.of(ratio), List.of(sides.table()), warnings);
  }

  private static double cost(RoundResult round) {
    return round.microsPerAnswer(round.cpu().nodeNanos());
  }
}

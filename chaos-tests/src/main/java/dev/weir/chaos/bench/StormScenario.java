package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.chaos.bench.rival.SingleFlight;
import dev.weir.messages.Message;
import dev.weir.messages.Slice;
import dev.weir.node.cli.CommandContext;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures many concurrent readers of one channel's newest page. */
final class StormScenario implements BenchScenario {

  private static final int ROUNDS = 3;
  private static final Duration WINDOW = Duration.ofSeconds(2);
  private static final int WARM_UP = 3;
  private static final int MESSAGES = 200;
  private static final int PAGE = 50;
  private static final List<Integer> READERS = List.of(1, 100, 1_000, 10_000);
  private static final int JUDGED = 1_000;

  @Override
  public String name() {
    return "storm";
  }

  @Override
  public String description() {
    return "1 to 10,000 readers of one channel at once: weir, the bare driver, a single flight in"
        + " the caller";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    try (SideBySideSetup setup = SideBySideSetup.start(context, options)) {
      setup.fill(1, MESSAGES);
      AlternatingRounds rounds =
          setup.rounds(new RoundPlan(options.rounds().orElse(ROUNDS), WINDOW, WARM_UP));
      MedianTable table = new MedianTable();
      List<MeasuredRatio> ratios = new ArrayList<>();
      for (int readers : READERS) {
        QueryCounts before = QueryCounts.of(setup.metrics());
        Map<String, List<RoundResult>> results =
            rounds.run(readers + " readers", new ClosedLoopLoad(readers), sides(setup));
        table.add(readers + " readers", results);
        if (readers == JUDGED) {
          double queries = QueryCounts.of(setup.metrics()).queriesPerReadSince(before);
          ratios.addAll(ratios(results, queries));
        }
      }
      return new BenchReport(name(), ratios, List.of(table.figures()), rounds.warnings())
          .print(context.output());
    }
  }

  private static List<MeasuredRatio> ratios(
      Map<String, List<RoundResult>> results, double queriesPerRead) {
    return List.of(
        WeirAndBareDriver.ratio(
            "P1", "1,000 readers: reads/s", results, RoundResult::perSecond, Threshold.atLeast(20)),
        WeirAndBareDriver.ratio(
            "P2",
            "1,000 readers: p99",
            results,
            each -> each.latencies().millis(99),
            Threshold.atMost(0.1)),
        new MeasuredRatio(
            "P3",
            "1,000 readers: database queries per read",
            List.of(queriesPerRead),
            Threshold.atMost(0.005)));
  }

  private static List<Contender> sides(SideBySideSetup setup) {
    ChannelId channel = setup.channels().channel(0);
    SingleFlight<ChannelId, List<Message>> flight =
        new SingleFlight<>(each -> setup.readBare(each, PAGE));
    List<Contender> contenders =
        new ArrayList<>(
            WeirAndBareDriver.of(
                _ -> setup.read(channel, Slice.newest(), PAGE),
                _ -> setup.readBare(channel, PAGE)));
    contenders.add(new Contender("single flight", _ -> flight.get(channel)));
    return contenders;
  }
}

package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.OpenLoopLoad;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.CommandContext;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Measures Weir's overhead when no two reads can be coalesced. */
final class ColdScenario implements BenchScenario {

  private static final int ROUNDS = 3;
  private static final Duration WINDOW = Duration.ofSeconds(4);
  private static final int WARM_UP = 10;
  private static final int PAGE = 50;

  /** Messages per channel: more than a page, as in any active channel. */
  private static final int MESSAGES = 60;

  private static final int CHANNELS = 4_000;
  private static final double RATE = 400;

  /** This multiple of the callers keeps every thread of both contenders busy. */
  private static final int CROWD = 4;

  private static final long AUTHOR = 7;

  @Override
  public String name() {
    return "cold";
  }

  @Override
  public String description() {
    return "reads of channels in turn, none repeated: what weir costs where it cannot help";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    try (SideBySideSetup setup = SideBySideSetup.start(context, options)) {
      setup.fill(CHANNELS, MESSAGES);
      AlternatingRounds rounds =
          setup.rounds(new RoundPlan(options.rounds().orElse(ROUNDS), WINDOW, WARM_UP));
      List<Contender> contenders =
          WeirAndBareDriver.of(
              number -> setup.read(channel(setup, number), Slice.newest(), PAGE),
              number -> setup.readBare(channel(setup, number), PAGE));
      double rate = options.perSecond().orElse(RATE);
      int crowd = CROWD * options.concurrency();
      Map<String, List<RoundResult>> few = closed(rounds, options.concurrency(), contenders);
      Map<String, List<RoundResult>> many = closed(rounds, crowd, contenders);
      Map<String, List<RoundResult>> open =
          rounds.run(
              "%.0f/s".formatted(rate),
              new OpenLoopLoad(rate),
              List.of(contenders.get(0), contenders.get(1), refusals(setup)));
      MedianTable table = new MedianTable();
      table.add(callers(options.concurrency()), few);
      table.add(callers(crowd), many);
      table.add("%.0f/s".formatted(rate), open);
      MeasuredRatio p50 =
          WeirAndBareDriver.ratio(
              "P7", "p50", open, each -> each.latencies().millis(50), Threshold.atMost(1.25));
      MeasuredRatio throughput =
          WeirAndBareDriver.ratio(
              "P8",
              callers(crowd) + ": reads per second of all processors",
              many,
              RoundResult::perCpuSecond,
              Threshold.atLeast(0.85));
      return new BenchReport(
              name(), List.of(p50, throughput), List.of(table.figures()), rounds.warnings())
          .print(context.output());
    }
  }

  private static Map<String, List<RoundResult>> closed(
      AlternatingRounds rounds, int callers, List<Contender> contenders)
      throws InterruptedException {
    return rounds.run(callers(callers), new ClosedLoopLoad(callers), contenders);
  }

  private static String callers(int count) {
    return count + " callers";
  }

  /**
   * Sends appends dated in the far future, which the node rejects without a query. They measure the
   * round trip through the request pipeline.
   */
  private static Contender refusals(SideBySideSetup setup) {
    return new Contender(
        "weir, refused",
        number ->
            setup
                .client()
                .append(
                    new Append(channel(setup, number), MessageId.MAX, AUTHOR, Body.of("later")),
                    setup.call())
                .handle((taken, refusal) -> {
                  if (refusal == null
                      || WeirException.of(refusal).code() != ErrorCode.TIMESTAMP_IN_FUTURE) {
                    throw new IllegalStateException("not refused for its time", refusal);
                  }
                  return refusal;
                }));
  }

  private static ChannelId channel(SideBySideSetup setup, long number) {
    return setup.channels().channel(number % CHANNELS);
  }
}

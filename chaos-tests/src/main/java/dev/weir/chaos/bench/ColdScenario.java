package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.ClosedLoad;
import dev.weir.chaos.bench.load.OpenLoad;
import dev.weir.chaos.bench.load.Plan;
import dev.weir.chaos.bench.load.Rounds;
import dev.weir.chaos.bench.load.Sample;
import dev.weir.chaos.bench.load.Side;
import dev.weir.chaos.bench.report.Ratio;
import dev.weir.chaos.bench.report.Report;
import dev.weir.chaos.bench.report.Target;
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
  public String meaning() {
    return "reads of channels in turn, none repeated: what weir costs where it cannot help";
  }

  @Override
  public int run(CommandContext shell, Settings settings) throws IOException, InterruptedException {
    try (Arena arena = Arena.start(shell, settings)) {
      arena.fill(CHANNELS, MESSAGES);
      Rounds rounds = arena.rounds(new Plan(settings.rounds().orElse(ROUNDS), WINDOW, WARM_UP));
      List<Side> sides =
          Pair.of(
              number -> arena.read(channel(arena, number), Slice.newest(), PAGE),
              number -> arena.readBare(channel(arena, number), PAGE));
      double rate = settings.perSecond().orElse(RATE);
      int crowd = CROWD * settings.concurrency();
      Map<String, List<Sample>> few = closed(rounds, settings.concurrency(), sides);
      Map<String, List<Sample>> many = closed(rounds, crowd, sides);
      Map<String, List<Sample>> open =
          rounds.run(
              "%.0f/s".formatted(rate),
              new OpenLoad(rate),
              List.of(sides.get(0), sides.get(1), refusals(arena)));
      SideTable table = new SideTable();
      table.add(callers(settings.concurrency()), few);
      table.add(callers(crowd), many);
      table.add("%.0f/s".formatted(rate), open);
      Ratio p50 =
          Pair.ratio("P7", "p50", open, each -> each.latencies().millis(50), Target.atMost(1.25));
      Ratio throughput =
          Pair.ratio(
              "P8",
              callers(crowd) + ": reads per second of all processors",
              many,
              Sample::perCpuSecond,
              Target.atLeast(0.85));
      return new Report(
              name(), List.of(p50, throughput), List.of(table.figures()), rounds.warnings())
          .tell(shell.output());
    }
  }

  private static Map<String, List<Sample>> closed(Rounds rounds, int callers, List<Side> sides)
      throws InterruptedException {
    return rounds.run(callers(callers), new ClosedLoad(callers), sides);
  }

  private static String callers(int count) {
    return count + " callers";
  }

  /**
   * Sends appends dated in the far future, which the node rejects without a query. They measure the
   * round trip through the request pipeline.
   */
  private static Side refusals(Arena arena) {
    return new Side(
        "weir, refused",
        number ->
            arena
                .client()
                .append(
                    new Append(channel(arena, number), MessageId.MAX, AUTHOR, Body.of("later")),
                    arena.call())
                .handle((taken, refusal) -> {
                  if (refusal == null
                      || WeirException.of(refusal).code() != ErrorCode.TIMESTAMP_IN_FUTURE) {
                    throw new IllegalStateException("not refused for its time", refusal);
                  }
                  return refusal;
                }));
  }

  private static ChannelId channel(Arena arena, long number) {
    return arena.channels().channel(number % CHANNELS);
  }
}

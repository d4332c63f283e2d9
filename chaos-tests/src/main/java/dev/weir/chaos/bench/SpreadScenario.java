package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.Slice;
import dev.weir.node.cli.CommandContext;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * Measures a Zipf-distributed load over many channels, with the same target as uncoalesced reads.
 */
final class SpreadScenario implements BenchScenario {

  private static final int ROUNDS = 5;
  private static final Duration WINDOW = Duration.ofSeconds(4);
  private static final int WARM_UP = 10;
  private static final int PAGE = 50;
  private static final int CHANNELS = 100_000;
  private static final int MESSAGES = 3;
  private static final int ONE_WRITE_OF = 20;
  private static final long AUTHOR = 7;

  @Override
  public String name() {
    return "spread";
  }

  @Override
  public String description() {
    return "Zipf over 100,000 channels, 95 % reads";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    try (SideBySideSetup setup = SideBySideSetup.start(context, options)) {
      setup.fill(CHANNELS, MESSAGES);
      AlternatingRounds rounds =
          setup.rounds(new RoundPlan(options.rounds().orElse(ROUNDS), WINDOW, WARM_UP));
      ZipfDistribution zipf = new ZipfDistribution(CHANNELS);
      String load = options.concurrency() + " callers";
      Map<String, List<RoundResult>> results =
          rounds.run(
              load,
              new ClosedLoopLoad(options.concurrency()),
              WeirAndBareDriver.of(
                  number -> weir(setup, zipf, number), number -> bare(setup, zipf, number)));
      MedianTable table = new MedianTable();
      table.add(load, results);
      MeasuredRatio throughput =
          WeirAndBareDriver.ratio(
              "spread",
              "operations per second of all processors",
              results,
              RoundResult::perCpuSecond,
              Threshold.atLeast(0.85));
      return new BenchReport(
              name(), List.of(throughput), List.of(table.figures()), rounds.warnings())
          .print(context.output());
    }
  }

  private static CompletionStage<?> weir(
      SideBySideSetup setup, ZipfDistribution zipf, long number) {
    ChannelId channel = setup.channels().channel(zipf.at(unit(number)));
    if (number % ONE_WRITE_OF != 0) {
      return setup.read(channel, Slice.newest(), PAGE);
    }
    Body body = Body.of(BenchChannels.content(number));
    return setup
        .client()
        .nameMessage()
        .thenCompose(
            id -> setup.client().append(new Append(channel, id, AUTHOR, body), setup.call()));
  }

  private static CompletionStage<?> bare(
      SideBySideSetup setup, ZipfDistribution zipf, long number) {
    ChannelId channel = setup.channels().channel(zipf.at(unit(number)));
    if (number % ONE_WRITE_OF != 0) {
      return setup.readBare(channel, PAGE);
    }
    return setup
        .client()
        .nameMessage()
        .thenCompose(id -> setup.driver().insert(channel, id, BenchChannels.content(number)));
  }

  /** Seeded by the request number, so that both contenders draw the same channels. */
  private static double unit(long number) {
    RandomGenerator random = new SplittableRandom(number);
    return random.nextDouble();
  }
}

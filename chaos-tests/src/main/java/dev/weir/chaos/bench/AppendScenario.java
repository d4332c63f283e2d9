package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.OpenLoopLoad;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.node.cli.CommandContext;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Measures the latency of single appends. */
final class AppendScenario implements BenchScenario {

  private static final int ROUNDS = 5;
  private static final Duration WINDOW = Duration.ofSeconds(4);
  private static final int WARM_UP = 10;
  private static final int CHANNELS = 1_000;
  private static final double RATE = 500;
  private static final long AUTHOR = 7;

  @Override
  public String name() {
    return "append";
  }

  @Override
  public String description() {
    return "messages appended one by one, at a rate that both sides carry";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    try (SideBySideSetup setup = SideBySideSetup.start(context, options)) {
      AlternatingRounds rounds =
          setup.rounds(new RoundPlan(options.rounds().orElse(ROUNDS), WINDOW, WARM_UP));
      double rate = options.perSecond().orElse(RATE);
      String load = "%.0f/s".formatted(rate);
      List<Contender> contenders =
          WeirAndBareDriver.of(
              number ->
                  setup
                      .client()
                      .nameMessage()
                      .thenCompose(id ->
                          setup
                              .client()
                              .append(
                                  new Append(
                                      channel(setup, number),
                                      id,
                                      AUTHOR,
                                      Body.of(BenchChannels.content(number))),
                                  setup.call())),
              number ->
                  setup
                      .client()
                      .nameMessage()
                      .thenCompose(id ->
                          setup
                              .driver()
                              .insert(channel(setup, number), id, BenchChannels.content(number))));
      Map<String, List<RoundResult>> results = rounds.run(load, new OpenLoopLoad(rate), contenders);
      MedianTable table = new MedianTable();
      table.add(load, results);
      MeasuredRatio p99 =
          WeirAndBareDriver.ratio(
              "P9", "p99", results, each -> each.latencies().millis(99), Threshold.atMost(1.3));
      return new BenchReport(name(), List.of(p99), List.of(table.figures()), rounds.warnings())
          .print(context.output());
    }
  }

  private static ChannelId channel(SideBySideSetup setup, long number) {
    return setup.channels().channel(number % CHANNELS);
  }
}

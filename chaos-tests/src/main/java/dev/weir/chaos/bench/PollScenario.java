package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.node.cli.CommandContext;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Measures many pollers of one channel, each reading after a different message. */
final class PollScenario implements BenchScenario {

  private static final int ROUNDS = 5;
  private static final Duration WINDOW = Duration.ofSeconds(2);
  private static final int WARM_UP = 10;
  private static final int POLLERS = 1_000;
  private static final int PAGE = 50;

  @Override
  public String name() {
    return "poll";
  }

  @Override
  public String description() {
    return "1,000 pollers of one channel, each with another id to read after";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    try (SideBySideSetup setup = SideBySideSetup.start(context, options)) {
      setup.fill(1, POLLERS + PAGE);
      AlternatingRounds rounds =
          setup.rounds(new RoundPlan(options.rounds().orElse(ROUNDS), WINDOW, WARM_UP));
      ChannelId channel = setup.channels().channel(0);
      List<Contender> contenders =
          WeirAndBareDriver.of(
              number -> setup.read(channel, Slice.after(after(setup, number)), PAGE),
              number -> setup.driver().after(channel, after(setup, number), PAGE));
      Map<String, List<RoundResult>> results =
          rounds.run("1,000 pollers", new ClosedLoopLoad(POLLERS), contenders);
      MedianTable table = new MedianTable();
      table.add("1,000 pollers", results);
      MeasuredRatio reads =
          WeirAndBareDriver.ratio(
              "poll", "reads/s", results, RoundResult::perSecond, Threshold.atLeast(1));
      return new BenchReport(name(), List.of(reads), List.of(table.figures()), rounds.warnings())
          .print(context.output());
    }
  }

  private static MessageId after(SideBySideSetup setup, long number) {
    return setup.channels().id((int) (number % POLLERS));
  }
}

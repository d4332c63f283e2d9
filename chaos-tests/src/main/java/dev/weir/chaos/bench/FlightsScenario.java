package dev.weir.chaos.bench;

import dev.weir.node.cli.CommandContext;
import dev.weir.node.cli.ExitStatus;
import java.io.IOException;

/** Many readers of a channel, over three nodes. */
final class FlightsScenario implements BenchScenario {

  @Override
  public String name() {
    return "flights";
  }

  @Override
  public String description() {
    return "what many readers of a channel cost, who notices, and whether they see what they must";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    FlightsPlan plan =
        new FlightsPlan(
            options.rounds().orElse(5),
            (int) options.perSecond().orElse(200),
            options.operations());
    FlightsBench.Result result =
        new FlightsBench(plan, context.ticker(), BenchScenario.progress(context))
            .run(BenchScenario.directory());
    FlightsReport.tell(context.output(), result);
    return result.isMet() ? ExitStatus.OK : ExitStatus.FAILED;
  }
}

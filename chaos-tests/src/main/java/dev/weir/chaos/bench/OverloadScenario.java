package dev.weir.chaos.bench;

import dev.weir.node.cli.CommandContext;
import dev.weir.node.cli.ExitStatus;
import java.io.IOException;

/** A node that is asked for more than its database can do. */
final class OverloadScenario implements BenchScenario {

  @Override
  public String name() {
    return "overload";
  }

  @Override
  public String description() {
    return "three times what the database can do: what is answered in time, then and afterwards";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    OverloadBench.Result result =
        new OverloadBench(context.ticker(), BenchScenario.progress(context))
            .run(BenchScenario.directory());
    OverloadReport.tell(context.output(), result);
    return result.isMet() ? ExitStatus.OK : ExitStatus.FAILED;
  }
}

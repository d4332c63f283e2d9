package dev.weir.chaos.bench;

import dev.weir.chaos.failover.DrillPlan;
import dev.weir.chaos.failover.FailoverBench;
import dev.weir.chaos.failover.FailoverReport;
import dev.weir.chaos.failover.Finding;
import dev.weir.chaos.failover.Scenario;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.CommandContext;
import dev.weir.node.cli.ExitStatus;
import java.io.IOException;
import java.util.List;

/** Regions that lose their database, their nodes or each other. */
final class FailoverScenario implements BenchScenario {

  @Override
  public String name() {
    return "failover";
  }

  @Override
  public String description() {
    return "what callers notice when a region's database or nodes die: a drill for each";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    List<Scenario> drills = options.drills().stream().map(FailoverScenario::drill).toList();
    List<Finding> findings =
        new FailoverBench(DrillPlan.FULL, context.ticker(), BenchScenario.progress(context))
            .run(drills, BenchScenario.directory());
    FailoverReport.tell(context.output(), findings);
    return findings.stream().allMatch(Finding::isMet) ? ExitStatus.OK : ExitStatus.FAILED;
  }

  private static Scenario drill(String word) {
    return Scenario.of(word)
        .orElseThrow(() ->
            WeirException.invalid(
                "no drill '%s'; there are %s"
                    .formatted(word, String.join(", ", Scenario.words()))));
  }
}

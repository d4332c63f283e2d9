package dev.weir.chaos.bench;

import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.node.cli.CommandContext;
import dev.weir.node.cli.ExitStatus;
import java.io.IOException;
import java.util.List;

/** A scenario that compares Weir with the bare driver, and can share its processes with others. */
@FunctionalInterface
interface SideBySideScenario extends BenchScenario {

  /** Fills channels of its own and measures. Blocks. */
  BenchReport measure(SideBySideSetup setup, BenchOptions options);

  @Override
  default int run(CommandContext context, BenchOptions options) throws IOException {
    return runAll(List.of(this), context, options);
  }

  /**
   * Runs scenarios one after the other on one database and node, which start and warm up once.
   * Reports each as it ends.
   */
  static int runAll(
      List<SideBySideScenario> scenarios, CommandContext context, BenchOptions options)
      throws IOException {
    int status = ExitStatus.OK;
    try (SideBySideSetup setup = new SideBySideSetup(context, options)) {
      for (SideBySideScenario scenario : scenarios) {
        BenchReport report = scenario.measure(setup, options);
        status = Math.max(status, BenchScenario.report(context, options, report));
      }
    }
    return status;
  }
}

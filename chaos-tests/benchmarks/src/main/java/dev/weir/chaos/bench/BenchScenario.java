package dev.weir.chaos.bench;

import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.RunOrigin;
import dev.weir.chaos.load.InvalidMeasurementException;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** A benchmark that {@code weir bench run} can run. */
interface BenchScenario {

  /**
   * Starts the processes, measures, prints the report and stops the processes. Returns the exit
   * status.
   */
  int run(CommandContext context, BenchOptions options) throws IOException, InterruptedException;

  /** Prints a report with its origin, saves it if asked to, and returns the exit status. */
  static int report(CommandContext context, BenchOptions options, BenchReport report)
      throws IOException {
    return report(context, options, report, origin -> report.print(context.output(), origin));
  }

  /** The same, with another way to print. */
  static int report(
      CommandContext context, BenchOptions options, BenchReport report, Consumer<RunOrigin> print)
      throws IOException {
    RunOrigin origin = RunOrigin.of(context.home(), context.clock().instant(), options.overrides());
    print.accept(origin);
    context.output().flush();
    if (options.save().isPresent()) {
      report.save(options.save().get(), origin);
    }
    return report.exitStatus();
  }

  /**
   * Reports an invalid measurement. The usual error handling could return an exit status that
   * suggests a retry.
   */
  static int reportInvalid(Output output, String scenario, InvalidMeasurementException failure) {
    output.failure(
        failure.code().name(),
        failure.code().number(),
        scenario + ": " + failure.getMessage(),
        "Remove the cause, and run the scenario again on an idle machine.");
    return ExitStatus.FAILED;
  }

  /** Creates a directory for the data and logs of the processes. */
  static Path directory() throws IOException {
    return Files.createTempDirectory("weir-bench");
  }

  /** Returns the receiver of progress messages. */
  static Consumer<String> progress(CommandContext context) {
    return step -> context.output().note("  " + step);
  }
}

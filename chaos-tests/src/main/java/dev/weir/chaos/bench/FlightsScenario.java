package dev.weir.chaos.bench;

import dev.weir.chaos.bench.ReadBurstTrial.Bursts;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.CommandContext;
import dev.weir.node.cli.ExitStatus;
import dev.weir.node.cli.Output;
import dev.weir.node.cli.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks that coalesced reads are cheap, leave other channels unaffected and keep the session
 * guarantees.
 */
final class FlightsScenario implements BenchScenario {

  /**
   * The results of the three trials.
   *
   * @param bursts identical reads, the same during an owner change, and followers
   */
  record Result(
      List<Bursts> bursts,
      HotChannelIsolationTrial.Result storm,
      SessionGuaranteesTrial.Result sessions) {}

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    int rounds = inRange("--rounds", options.rounds().orElse(5), 100);
    int rate = inRange("--rate", (long) options.perSecond().orElse(200), 10_000);
    int operations = inRange("--operations", options.operations(), 100_000_000);
    Ticker ticker = context.ticker();
    Consumer<String> progress = BenchScenario.progress(context);
    try (var region = CoalescingTestRegion.start(BenchScenario.directory(), ticker, progress)) {
      List<Bursts> bursts;
      try (ReadBurstTrial trial = new ReadBurstTrial(region, ticker, progress)) {
        bursts = trial.run(rounds);
      }
      var storm = new HotChannelIsolationTrial(region, rate, ticker, progress).run();
      var sessions = new SessionGuaranteesTrial(region, ticker, progress).run(operations);
      print(context.output(), new Result(bursts, storm, sessions));
      boolean met = bursts.stream().allMatch(Bursts::isMet) && storm.isMet() && sessions.isMet();
      return met ? ExitStatus.OK : ExitStatus.FAILED;
    }
  }

  private static int inRange(String option, long value, int max) {
    if (value < 1 || value > max) {
      throw WeirException.invalid("%s must be 1 to %d, but is %d".formatted(option, max, value));
    }
    return (int) value;
  }

  private static void print(Output output, Result result) {
    if (output.isJson()) {
      output.json(result);
      return;
    }
    TextTable table = TextTable.of("STEP", "MEASURED", "TARGET", "MET");
    for (Bursts bursts : result.bursts()) {
      ReadBurst.Cost first = bursts.costs().getFirst();
      table.row(
          first.what(),
          "%d bursts of %d reads: at most %d queries each, %d failed"
              .formatted(bursts.costs().size(), first.reads(), bursts.queries(), bursts.failed()),
          "<= %d queries".formatted(bursts.most()),
          BenchReport.met(bursts.isMet()));
    }
    var storm = result.storm();
    table.row(
        "storm",
        "p99 %.1f ms before, %.1f during, %.1f after: ratio %.2f, errors %.2f %%, %d tries"
            .formatted(
                storm.beforeMillis(),
                storm.duringMillis(),
                storm.afterMillis(),
                storm.ratio(),
                100 * storm.errors(),
                storm.tries()),
        "ratio <= 2, errors <= 0.1 %",
        BenchReport.met(storm.isMet()));
    var sessions = result.sessions();
    table.row(
        "sessions",
        "%d operations, %.0f/s, %d failed: %d violations"
            .formatted(
                sessions.operations(),
                sessions.perSecond(),
                sessions.failed(),
                sessions.violated()),
        "no violation",
        BenchReport.met(sessions.isMet()));
    table.print(output);
    output.line("sessions saw %s, reads by role %s".formatted(sessions.seen(), sessions.reads()));
  }
}

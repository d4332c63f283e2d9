package dev.weir.chaos.bench;

import dev.weir.chaos.bench.ThrottledDatabaseRegion.Goodput;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.node.cli.CommandContext;
import dev.weir.node.cli.ExitStatus;
import dev.weir.node.cli.Output;
import dev.weir.node.cli.TextTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/**
 * Measures a node's goodput when its database is the bottleneck.
 *
 * <p>The peak is measured with the fixed concurrency limit, so that the adaptive limit does not set
 * its own target. Each limit then gets three times the peak, followed by a load below the peak.
 */
final class OverloadScenario implements BenchScenario {

  private static final double OVERLOAD = 3;
  private static final double NORMAL_LOAD = 0.7;
  private static final double STEP = 1.3;
  private static final double FIRST_RATE = 500;
  private static final double LAST_RATE = 20_000;
  private static final Duration STEP_TIME = Duration.ofSeconds(5);
  private static final Duration SETTLING = Duration.ofSeconds(10);
  private static final Duration MEASURED = Duration.ofSeconds(30);

  /**
   * The results for one kind of limit.
   *
   * @param during at three times the peak
   * @param settling the next 10 s, below the peak
   * @param settled the 30 s after that
   * @param retries share of the offered requests that reached the node or the database again
   * @param limit the concurrency limit at the end of the overload
   */
  record Trial(Goodput during, Goodput settling, Goodput settled, double retries, double limit) {}

  /** A percentage that the adaptive limit must reach. */
  private record Goal(String what, ToDoubleFunction<Trial> percent, Threshold target) {

    boolean isMetBy(Trial trial) {
      return target.isMetBy(percent.applyAsDouble(trial));
    }
  }

  /**
   * The results for both limits.
   *
   * @param peak highest goodput, in requests per second
   */
  record Result(double peak, Trial adaptive, Trial fixed) {

    private List<Goal> goals() {
      return List.of(
          new Goal(
              "goodput in overload, % of peak",
              trial -> 100 * trial.during.perSecond() / peak, Threshold.atLeast(80)),
          new Goal(
              "goodput 10 s later, % of offered",
              trial -> 100.0 * trial.settled.good() / trial.settled.offered(),
              Threshold.atLeast(95)),
          new Goal("retries, % of offered", trial -> 100 * trial.retries, Threshold.atMost(10)));
    }

    boolean isMet() {
      return goals().stream().allMatch(goal -> goal.isMetBy(adaptive));
    }
  }

  @Override
  public int run(CommandContext context, BenchOptions options) throws IOException {
    Consumer<String> progress = BenchScenario.progress(context);
    try (var region =
        ThrottledDatabaseRegion.start(BenchScenario.directory(), context.ticker(), progress)) {
      double peak = peak(region);
      progress.accept("peak goodput: %.0f/s".formatted(peak));
      Trial fixed = trial("fixed", region, peak);
      region.restartAdaptive();
      region.offer("warm-up", NORMAL_LOAD * peak, SETTLING);
      Result result = new Result(peak, trial("adaptive", region, peak), fixed);
      print(context.output(), result);
      return result.isMet() ? ExitStatus.OK : ExitStatus.FAILED;
    }
  }

  /** Raises the rate until two steps in a row add no goodput, and returns the highest goodput. */
  private static double peak(ThrottledDatabaseRegion region) {
    double best = 0;
    int worse = 0;
    for (double rate = FIRST_RATE; rate < LAST_RATE && worse < 2; rate *= STEP) {
      double goodput = region.offer("rising", rate, STEP_TIME).perSecond();
      worse = goodput > 1.03 * best ? 0 : worse + 1;
      best = Math.max(best, goodput);
    }
    return best;
  }

  private static Trial trial(String what, ThrottledDatabaseRegion region, double peak) {
    region.offer(what + " before", NORMAL_LOAD * peak, SETTLING);
    long receivedBefore = region.received();
    long repeatedBefore = region.repeated();
    Goodput during = region.offer(what + " overloaded", OVERLOAD * peak, MEASURED);
    double limit = region.limit();
    Goodput settling = region.offer(what + " settling", NORMAL_LOAD * peak, SETTLING);
    Goodput settled = region.offer(what + " settled", NORMAL_LOAD * peak, MEASURED);
    long offered = during.offered() + settling.offered() + settled.offered();
    long byClient = Math.max(0, region.received() - receivedBefore - offered);
    long byNode = region.repeated() - repeatedBefore;
    return new Trial(during, settling, settled, (byClient + byNode) / (double) offered, limit);
  }

  private static void print(Output output, Result result) {
    if (output.isJson()) {
      output.json(result);
      return;
    }
    Trial adaptive = result.adaptive;
    Trial fixed = result.fixed;
    TextTable table =
        TextTable.of("PEAK %.0f/S".formatted(result.peak), "ADAPTIVE", "FIXED", "TARGET", "MET");
    for (Goal goal : result.goals()) {
      table.row(
          goal.what,
          "%.1f".formatted(goal.percent.applyAsDouble(adaptive)),
          "%.1f".formatted(goal.percent.applyAsDouble(fixed)),
          goal.target,
          BenchReport.met(goal.isMetBy(adaptive)));
    }
    table.row(
        "p99 in overload, ms",
        Math.round(adaptive.during.p99Millis()),
        Math.round(fixed.during.p99Millis()),
        "",
        "");
    table.row("limit in overload", Math.round(adaptive.limit), Math.round(fixed.limit), "", "");
    table.print(output);
  }
}

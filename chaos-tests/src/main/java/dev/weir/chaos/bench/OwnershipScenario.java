package dev.weir.chaos.bench;

import dev.weir.chaos.bench.RegionUnderLoad.FaultImpact;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.node.cli.CommandContext;
import java.io.IOException;
import java.util.List;

/** A region of three nodes whose owners go and come. */
final class OwnershipScenario implements BenchScenario {

  private static final double SLOWEST_MILLIS = 300;

  @Override
  public String name() {
    return "ownership";
  }

  @Override
  public String description() {
    return "what callers of three nodes notice when one is killed, frozen, or all are restarted";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    int rate = (int) options.perSecond().orElse(1_000);
    OwnershipBench.Result result =
        new OwnershipBench(rate, context.ticker(), BenchScenario.progress(context))
            .run(BenchScenario.directory());
    return report(result).print(context.output());
  }

  private BenchReport report(OwnershipBench.Result result) {
    FaultImpact killed = result.figures().getFirst();
    long failed = result.figures().stream().mapToLong(FaultImpact::failed).sum();
    List<MeasuredRatio> ratios =
        List.of(
            one("P10", "slowest call, owner killed, ms", killed.slowestMillis(), SLOWEST_MILLIS),
            one("P10_failed", "failed calls, owner killed", (double) killed.failed(), 0),
            one("failed", "failed calls of all disturbances", (double) failed, 0),
            one("missing", "acknowledged messages that are missing", (double) result.missing(), 0));
    return new BenchReport(
        name(),
        ratios,
        List.of(
            disturbances(result.figures()),
            new dev.weir.chaos.bench.report.ResultTable(
                "region",
                List.of("formed_millis", "acknowledged"),
                List.of(List.of(result.formedMillis(), result.acknowledged())))),
        List.of());
  }

  private static MeasuredRatio one(String id, String description, double value, double most) {
    return new MeasuredRatio(id, description, List.of(value), Threshold.atMost(most));
  }

  private static dev.weir.chaos.bench.report.ResultTable disturbances(List<FaultImpact> all) {
    return new dev.weir.chaos.bench.report.ResultTable(
        "disturbances",
        List.of("disturbance", "calls", "failed", "slowest_millis", "healed_millis"),
        all.stream()
            .map(each ->
                List.<Object>of(
                    each.what(),
                    each.calls(),
                    each.failed(),
                    each.slowestMillis(),
                    each.healedMillis()))
            .toList());
  }
}

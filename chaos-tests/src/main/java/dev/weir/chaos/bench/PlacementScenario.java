package dev.weir.chaos.bench;

import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.node.cli.CommandContext;
import java.io.IOException;
import java.util.List;

/** How long the largest plan takes. */
final class PlacementScenario implements BenchScenario {

  @Override
  public String name() {
    return "placement";
  }

  @Override
  public String description() {
    return "planning the range table of 1,000 nodes: at most 50 ms";
  }

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    PlacementBench.Result result =
        new PlacementBench(context.ticker()).run(2 * options.rounds().orElse(5));
    MeasuredRatio millis =
        new MeasuredRatio(
            "plan_millis",
            "a plan, ms",
            result.perRound(),
            Threshold.atMost(PlacementBench.TARGET_MILLIS));
    ResultTable size =
        new ResultTable(
            "size", List.of("ranges", "nodes"), List.of(List.of(result.ranges(), result.nodes())));
    return new BenchReport(name(), List.of(millis), List.of(size), List.of())
        .print(context.output());
  }
}

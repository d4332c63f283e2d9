package dev.weir.chaos.bench;

import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.node.cli.CommandContext;
import java.io.IOException;
import java.util.List;

/** Measures import throughput. */
final class ImportScenario implements BenchScenario {

  @Override
  public int run(CommandContext context, BenchOptions options)
      throws IOException, InterruptedException {
    ImportBench.Plan plan =
        new ImportBench.Plan(options.messages(), options.rounds().orElse(5), options.concurrency());
    ImportBench.Result result =
        new ImportBench(plan, context.ticker(), BenchScenario.progress(context))
            .run(BenchScenario.directory());
    MeasuredRatio ratio =
        MeasuredRatio.of(
            "import",
            "messages/s, weir ÷ bare driver",
            result.weir(),
            result.driver(),
            Threshold.atLeast(ImportBench.TARGET));
    ResultTable figures =
        new ResultTable(
            "sides",
            List.of("side", "messages", "concurrency", "messages_per_second"),
            List.of(
                List.of(
                    "bare driver",
                    plan.messages(),
                    plan.concurrency(),
                    MeasuredRatio.median(result.driver())),
                List.of(
                    "weir",
                    plan.messages(),
                    plan.concurrency(),
                    MeasuredRatio.median(result.weir()))));
    return new BenchReport("import", List.of(ratio), List.of(figures), List.of())
        .print(context.output());
  }
}

package dev.weir.chaos.bench;

import dev.weir.chaos.bench.harm.HarmTrial;
import dev.weir.chaos.bench.harm.Workload;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.node.cli.command.CommandContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Measures whether Weir makes a workload worse than the direct path to a modelled fleet. */
final class HarmScenario {

  private static final String NETWORK = "127.0.7.";
  private static final int WARM_UP_ROUNDS = 10;

  private HarmScenario() {}

  static int run(CommandContext context, BenchOptions options) throws IOException {
    List<Workload> workloads = options.casesOf(List.of(Workload.values()), Object::toString);
    var trial =
        new HarmTrial(NETWORK, context.ticker(), context.clock(), BenchScenario.progress(context));
    List<String> jvm = ClusterTuning.FAST.withNodeJvm(options.nodeJvm()).nodeJvm();
    Path log = BenchScenario.directory().resolve("node.log");
    return BenchScenario.report(
        context, options, trial.run(workloads, options.warmUp().orElse(WARM_UP_ROUNDS), jvm, log));
  }
}

package dev.weir.chaos.bench;

import dev.weir.chaos.bench.RegionUnderLoad.FaultImpact;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.messages.Ticker;
import dev.weir.topology.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures how long three nodes take to form a region, and how a kill, a freeze and a rolling
 * restart affect callers.
 */
final class OwnershipBench {

  private static final int NODES = 3;
  private static final int BASE_PORT = 7_430;
  private static final String DATABASE = "127.0.1.8";
  private static final Duration FROZEN = Duration.ofSeconds(8);

  /** Until then, JIT compilation and the cold database dominate latency. */
  private static final Duration WARM_UP = Duration.ofSeconds(20);

  /**
   * What was measured.
   *
   * @param formedMillis from the start of three processes until all served by one table
   * @param acknowledged messages that were stored meanwhile
   * @param missing of them, looked for at the end
   */
  record Result(double formedMillis, List<FaultImpact> figures, long acknowledged, long missing) {}

  private final int perSecond;
  private final Ticker ticker;
  private final Consumer<String> progress;

  OwnershipBench(int perSecond, Ticker ticker, Consumer<String> progress) {
    this.perSecond = perSecond;
    this.ticker = ticker;
    this.progress = progress;
  }

  Result run(Path directory) {
    RegionPlan region = RegionUnderLoad.plan(NODES, BASE_PORT, DATABASE);
    List<FaultImpact> impact = new ArrayList<>();
    try (RegionUnderLoad trial =
        RegionUnderLoad.start(region, perSecond, directory, ticker, progress)) {
      progress.accept("formed in %.0f ms".formatted(trial.formedMillis()));
      trial.sleep(WARM_UP);
      NodeId second = region.nodes().get(1).id();
      tell(impact, trial.disturb("kill -9", kill(trial, second), trial.without(second)));
      tell(impact, trial.disturb("back", start(trial, second), region.nodes()));
      tell(impact, trial.disturb("freeze", freeze(trial, second), trial.without(second)));
      trial.sleep(FROZEN);
      tell(impact, trial.disturb("thaw", () -> trial.cluster().resume(second), region.nodes()));
      tell(impact, trial.disturb("restart all", () -> restartAll(trial), List.of()));
      trial.stopLoad();
      if (impact.stream().anyMatch(each -> each.failed() > 0)) {
        progress.accept("failed: " + trial.errors());
      }
      progress.accept("looking for what was acknowledged");
      return new Result(trial.formedMillis(), impact, trial.acknowledged(), trial.missing().size());
    }
  }

  private void tell(List<FaultImpact> all, FaultImpact impact) {
    all.add(impact);
    progress.accept(
        "%-12s calls %5d, failed %d, slowest %4.0f ms, healed %5.0f ms"
            .formatted(
                impact.what(),
                impact.calls(),
                impact.failed(),
                impact.slowestMillis(),
                impact.healedMillis()));
  }

  private static Runnable kill(RegionUnderLoad trial, NodeId node) {
    return () -> trial.cluster().kill(node);
  }

  private static Runnable freeze(RegionUnderLoad trial, NodeId node) {
    return () -> trial.cluster().pause(node);
  }

  private static Runnable start(RegionUnderLoad trial, NodeId node) {
    return () ->
        trial
            .cluster()
            .start(
                trial.region(),
                trial.region().nodes().stream()
                    .filter(plan -> plan.id().equals(node))
                    .findFirst()
                    .orElseThrow());
  }

  /** Stops and starts the nodes gracefully, one at a time. */
  static void restartAll(RegionUnderLoad trial) {
    for (NodePlan node : trial.region().nodes()) {
      trial.cluster().stop(node.id());
      trial.cluster().start(trial.region(), node);
      trial.sleep(Duration.ofSeconds(1));
    }
  }
}

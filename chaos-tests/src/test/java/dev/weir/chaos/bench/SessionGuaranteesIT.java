package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.checker.CheckerSettings;
import dev.weir.chaos.checker.Checkers;
import dev.weir.chaos.checker.Verdict;
import dev.weir.chaos.checker.history.RecordedHistory;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.workload.RegionalClient;
import dev.weir.chaos.workload.SessionLoad;
import dev.weir.chaos.workload.SessionLoadConfig;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sessions switch between two nodes that each own all ranges, and exchange session tokens. The
 * recorded history must be consistent.
 */
@Tag("long")
class SessionGuaranteesIT {

  /** Below the ephemeral port range. */
  private static final int BASE_PORT = 26_000 + (int) (ProcessHandle.current().pid() % 500) * 4;

  private static final String DATABASE = "127.8.0." + (1 + ProcessHandle.current().pid() % 250);
  private static final Duration OLDEST_FLIGHT = Duration.ofSeconds(5);
  private static final SessionLoadConfig LOAD = new SessionLoadConfig(50, 20_000, 1_000, 4, 1);

  @Test
  void sessions_readTheirWrites_andNeverBackwards(@TempDir Path directory) throws Exception {
    RegionPlan region =
        RegionUnderLoad.plan(2, BASE_PORT, DATABASE)
            .with(Map.of("cluster.discovery", "none", "cluster.members", ""));
    try (LocalCluster cluster =
            LocalCluster.start(List.of(region), ClusterTuning.SMALL, directory, step -> {});
        WeirClient one = clientOf(region.nodes().get(0));
        WeirClient other = clientOf(region.nodes().get(1))) {
      for (NodePlan node : region.nodes()) {
        Eventually.await(
            node.id() + " to own everything",
            () -> NodeMetrics.of(node).owned() == 4_096,
            System::nanoTime);
      }
      SessionLoad load =
          new SessionLoad(
              List.of(new RegionalClient(0, one), new RegionalClient(0, other)),
              LOAD,
              System::nanoTime,
              ForkJoinPool.commonPool());
      RecordedHistory history = load.run(progress -> {});
      Verdict verdict = Checkers.sessions(history, CheckerSettings.ofOneRegion(OLDEST_FLIGHT));
      System.out.printf(
          "seed %d: %d operations, %d bytes, failures %s: %s%n",
          LOAD.seed(), history.size(), history.bytes(), load.failuresByCode(), verdict.seen());
      assertThat(verdict.describe()).isEmpty();
      assertThat(verdict.violated()).isZero();
      assertSeenEnough(verdict.seen());
      assertThat(load.failed()).isZero();
    }
  }

  /** The load must be dense enough to reveal a violation. */
  private static void assertSeenEnough(Verdict.ReadCoverage seen) {
    assertThat(seen.reads()).isGreaterThan(LOAD.operations() / 2);
    assertThat(seen.closeReads()).isGreaterThan(500);
    assertThat(seen.edits()).isGreaterThan(100);
    assertThat(seen.deletions()).isGreaterThan(50);
  }

  private static WeirClient clientOf(NodePlan node) {
    return WeirClient.connect(ClientConfig.of(List.of(node.listen())));
  }
}

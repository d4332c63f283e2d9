package dev.weir.chaos.cql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.RegionOperator;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.cluster.TestPlans;
import dev.weir.chaos.workload.cql.CqlApplication;
import dev.weir.node.TestTimings;
import dev.weir.node.admin.DecisionView;
import dev.weir.node.embedded.DatabaseTuning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Regions eu and us, each with a database and two nodes with {@code cql.failover: region}. The
 * databases store no hints, so only a repair brings them what they missed.
 */
final class FailoverRegions implements AutoCloseable {
  static final Duration LIMIT = TestTimings.EVENTUALLY;

  final RegionPlan eu;
  final RegionPlan us;
  final LocalCluster cluster;
  final RegionOperator operator;

  /** Classes in this folder replace a node's own at its next start. */
  final Path patches;

  FailoverRegions(List<RegionPlan> plans, Path directory) {
    eu = plans.getFirst();
    us = plans.getLast();
    operator = RegionOperator.of(eu);
    patches = directory.resolve("patches");
    var tuning =
        new ClusterTuning(
            DatabaseTuning.DEFAULT.withYaml("hinted_handoff_enabled", "false"),
            ClusterTuning.SMALL.nodeJvm());
    cluster =
        LocalCluster.startDatabases(plans, tuning.patchedClasses(patches), directory, _ -> {});
    try {
      startNodes(us, "region");
      startNodes(eu, "region");
      try (CqlApplication application = connect(eu)) {
        application.createKeyspace(List.of("eu", "us"));
        application.createTables();
      }
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /**
   * The timeout is the Java driver's own with {@code -Dweir.timings}, and otherwise that of
   * Node.js.
   */
  CqlApplication connect(RegionPlan region) {
    String config =
        """
        datastax-java-driver.basic {
          contact-points = ["%s", "%s"]
          load-balancing-policy.local-datacenter = %s
          request.timeout = %d seconds
        }
        """
            .formatted(
                region.endpoints().getFirst(),
                region.endpoints().getLast(),
                region.region(),
                TestTimings.areEnforced() ? 2 : 12);
    try {
      return CqlApplication.connect(
          Files.writeString(cluster.directory().resolve("driver.conf"), config));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void startNodes(RegionPlan region, String failover) {
    String wait = cluster.isDatabaseRunning(region) ? "60s" : "0s";
    cluster.startNodes(
        region,
        Map.of(
            "cql.failover",
            failover,
            "warm-up",
            "200ms",
            "database.wait",
            wait,
            "cql.rules",
            TestTimings.areEnforced() ? "" : TestPlans.PATIENT_DRIVERS));
  }

  void restartEu(String failover) {
    cluster.faults().killNodes(eu);
    startNodes(eu, failover);
  }

  /** Waits until both nodes of eu have this stance. */
  void awaitStance(String stance) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(250))
        .untilAsserted(() ->
            assertThat(operator.decisions())
                .extracting(DecisionView::stance)
                .containsExactly(stance, stance));
  }

  /** Ends all faults of processes, and brings both regions home. */
  void reset() {
    cluster.faults().thawAll();
    cluster.startDatabase(eu);
    startNodes(eu, "region");
    bringHome();
  }

  void bringHome() {
    Runnable repair =
        () -> {
          try (CqlApplication application = connect(us)) {
            application.repair();
          }
        };
    operator.bringHome(repair, LIMIT, System::nanoTime);
    RegionOperator.of(us).bringHome(repair, LIMIT, System::nanoTime);
  }

  @Override
  public void close() {
    cluster.close();
  }
}

package dev.weir.chaos.cql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.checker.CqlCheck;
import dev.weir.chaos.cluster.RegionHosts;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.node.admin.DecisionView;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The CQL invariants hold while links are cut. Each process has its own network namespace. */
@Tag("long")
@Tag("chaos")
class CqlCutLinksIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path directory;

  private static RegionHosts hosts;
  private static FailoverRegions regions;

  @BeforeAll
  static void start() throws Exception {
    hosts = RegionHosts.create(List.of("eu", "us"), 2, 0, System::nanoTime);
    regions =
        new FailoverRegions(
            hosts.plans().stream().map(RegionPlan::withEndpoints).toList(), directory);
    new FailoverDrivers("warm-up", regions).close();
  }

  @BeforeEach
  void reset() {
    hosts.heal();
    regions.reset();
  }

  @AfterAll
  static void stop() {
    try (var _ = hosts;
        var _ = regions) {
      // Closes those that have started.
    }
  }

  @Test
  void oneNodeWithoutTheDatabase_leavesTheRegionAtHome() throws Exception {
    try (var drivers = new FailoverDrivers("one node", regions)) {
      drivers.enter("cut");
      cut(euHost(0), euHost(1));
      drivers.awaitWrites(300);
      assertThat(regions.operator.decisions())
          .extracting(DecisionView::stance)
          .containsExactly("both", "home");
      healAndCheck(drivers);
    }
  }

  @Test
  void splitNodes_switchTogether() throws Exception {
    try (var drivers = new FailoverDrivers("split", regions)) {
      drivers.enter("split");
      cut(euHost(1), euHost(2));
      drivers.awaitWrites(300);
      drivers.enter("eu-1 without the database");
      cut(euHost(0), euHost(1));
      drivers.awaitWrites(100);
      drivers.enter("outage");
      regions.cluster.faults().freezeDatabase(regions.eu);
      regions.awaitStance("away");
      drivers.awaitWrites(100);
      healAndCheck(drivers);
    }
  }

  /** The switch follows the cut, so us lacks older writes and must say so. */
  @Test
  void linkCut_failsNothingAtHome_andALaterSwitchWarns() throws Exception {
    try (var drivers = new FailoverDrivers("link", regions)) {
      long begun = drivers.enter("cut");
      cut(hosts.of(regions.eu), hosts.of(regions.us));
      drivers.awaitWrites(300);
      assertThat(drivers.java.stats(begun, Long.MAX_VALUE, call -> !call.isLock()).failed())
          .isZero();
      drivers.enter("cut and outage");
      regions.cluster.faults().killDatabase(regions.eu);
      drivers.awaitCalls(10, call -> !call.isOk());
      // The databases stay apart, because the kernel would still deliver the dead one's writes.
      drivers.enter("outage");
      hosts.change(hosts.of(regions.us), hosts.of(regions.eu), link -> link.withCut(false));
      hosts.change(
          hosts.of(regions.eu).subList(1, 3), hosts.of(regions.us), link -> link.withCut(false));
      regions.awaitStance("away");
      drivers.awaitWrites(100);
      healAndCheck(drivers);
      assertThat(CqlCheck.of(drivers.java).excused()).isPositive();
    }
  }

  /** Host 0 has the database, and hosts 1 and 2 the nodes. */
  private static List<Integer> euHost(int index) {
    return List.of(hosts.of(regions.eu).get(index));
  }

  private static void cut(List<Integer> one, List<Integer> other) {
    hosts.cut(one, other);
    hosts.cut(other, one);
  }

  private static void healAndCheck(FailoverDrivers drivers) throws Exception {
    drivers.enter("healed");
    hosts.heal();
    regions.cluster.faults().restoreAll();
    drivers.awaitWrites(100);
    drivers.comeHome();
    assertThat(drivers.finish()).isEmpty();
  }
}

package dev.weir.drivers;

import static dev.weir.drivers.FailoverRegions.plan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import dev.weir.chaos.checker.history.CqlCall;
import dev.weir.chaos.cluster.ClusterFaults;
import dev.weir.chaos.workload.cql.CqlApplication;
import dev.weir.node.TestScale;
import dev.weir.node.TestTimings;
import dev.weir.node.server.admin.DecisionView;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows the runbooks under CQL load, with {@code cql.failover: auto} and three nodes in eu. */
@Tag("failover")
@Isolated("needs the processors")
class AutoFailoverIT {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path directory;

  @AutoClose private static FailoverRegions regions;
  private static ClusterFaults faults;

  @BeforeAll
  static void start() {
    regions = new FailoverRegions(List.of(plan("eu", 0, 3), plan("us", 1, 1)), "auto", directory);
    faults = regions.cluster.faults();
  }

  @BeforeEach
  void reset() {
    regions.reset();
  }

  /** The runbooks "A database is down" and "A node is down". */
  @Test
  @Tag("core")
  void lostDatabaseAndNodes_needNoCommand_andLoseNoWrite() throws Exception {
    try (var drivers = new FailoverDrivers("zone", regions)) {
      CqlSession session = drivers.application.session();
      OutageWrites.createRows(session);
      long killed = drivers.enter("outage");
      regions.eu.nodes().stream().skip(1).forEach(node -> faults.kill(node.id()));
      faults.killDatabase(regions.eu);
      drivers.awaitCalls(5, call -> call.isRead() && call.isOk());
      assertThat(Duration.ofNanos(System.nanoTime() - killed))
          .isLessThan(TestTimings.limit(Duration.ofSeconds(10)));
      regions.awaitMode("away");
      OutageWrites.write(session);
      assertThat(
              session
                  .execute(
                      "SELECT table_name FROM weir.outage_journal WHERE partition_token = ? ALLOW"
                          + " FILTERING",
                      Long.MIN_VALUE)
                  .map(row -> row.getString(0)))
          .as("the tables without known tokens")
          .containsExactly("weir_drill.computed");
      drivers.awaitWrites(TestScale.pick(150, 3_000));
      List<String> expected = OutageWrites.read(session);

      drivers.enter("return");
      regions.cluster.startDatabase(regions.eu);
      regions.awaitMode("home");
      drivers.enter("home");

      // After the return, the last reads of the load ask only eu's database.
      assertThat(drivers.finish()).isEmpty();
      assertThat(drivers.java.calls()).anyMatch(CqlCall::marked);
      try (var _ = faults.freezeDatabase(regions.us)) {
        assertThat(OutageWrites.read(session)).isEqualTo(expected).contains("[a:'a', b:1, n:7]");
      }
    }
  }

  /** The runbook "A region needs repair". The tables are newer than the local database's schema. */
  @Test
  void tablesThatReadsCannotRepair_areNamed_andADroppedOneIsSkipped() throws Exception {
    try (var drivers = new FailoverDrivers("behind", regions);
        CqlApplication us = FailoverRegions.connectDirectly(regions.us)) {
      faults.killDatabase(regions.eu);
      regions.awaitMode("away");
      OutageWrites.run(
          us.session(),
          "CREATE TABLE ~manual (k int PRIMARY KEY) WITH read_repair = 'NONE'",
          "CREATE TABLE ~brief (k int PRIMARY KEY) WITH gc_grace_seconds = 5",
          "CREATE TABLE ~dropped (k int PRIMARY KEY)");
      OutageWrites.run(
          drivers.application.session(),
          "INSERT INTO ~manual (k) VALUES (1)",
          "DELETE FROM ~brief WHERE k = 1",
          "INSERT INTO ~dropped (k) VALUES (1)");
      OutageWrites.run(us.session(), "DROP TABLE ~dropped");
      regions.cluster.startDatabase(regions.eu);

      DecisionView.Step step = regions.awaitAdvice("--repaired");
      assertThat(step.cause())
          .contains(
              "need a repair: weir_drill.brief (its gc_grace_seconds have passed),"
                  + " weir_drill.manual (its read_repair is NONE).");
      assertThat(regions.run("weir status")).contains("catch-up  on eu-1", step.command());
      regions.run(step.command());
      regions.awaitMode("home");

      assertThat(drivers.finish()).isEmpty();
    }
  }

  @Test
  void recreatedTable_andAPartitionAboveTheLargestMutation_comeHome() {
    try (CqlApplication weir = regions.connect(regions.eu);
        CqlApplication us = FailoverRegions.connectDirectly(regions.us)) {
      OutageWrites.run(
          weir.session(),
          "CREATE TABLE ~keyed (p int, q int, v int, PRIMARY KEY (p, q))",
          "CREATE TABLE ~files (p int, c int, v blob, PRIMARY KEY (p, c))");
      faults.killDatabase(regions.eu);
      regions.awaitMode("away");
      OutageWrites.run(
          us.session(),
          "DROP TABLE ~keyed",
          "CREATE TABLE ~keyed (p int, q int, v int, PRIMARY KEY ((p, q)))");
      OutageWrites.run(weir.session(), "INSERT INTO ~keyed (p, q) VALUES (1, 2)");
      var file = weir.session().prepare("INSERT INTO weir_drill.files (p, c, v) VALUES (1, ?, ?)");
      for (int row = 0; row < 100; row++) {
        weir.session().execute(file.bind(row, ByteBuffer.allocate(200_000)));
      }

      regions.cluster.startDatabase(regions.eu);
      regions.awaitMode("home");

      for (String table : List.of("keyed", "files")) {
        String select = "SELECT p FROM ~" + table;
        assertThat(OutageWrites.execute(weir.session(), select, ConsistencyLevel.LOCAL_QUORUM))
            .hasSize(table.equals("keyed") ? 1 : 100);
      }
    }
  }

  /**
   * The runbooks "Bring it back" and "Rebuild a region". The embedded database has no nodetool, so
   * it keeps its files, and reads repair it.
   */
  @Test
  void rebuild_servesThroughout_andEndsWithAReportedRepair() throws Exception {
    String survivor = " --admin " + regions.us.nodes().getFirst().admin();
    String alter =
        "ALTER KEYSPACE weir_drill WITH replication = {'class': 'NetworkTopologyStrategy', %s}";
    try (var drivers = new FailoverDrivers("rebuild", regions);
        CqlApplication us = FailoverRegions.connectDirectly(regions.us)) {
      faults.killDatabase(regions.eu);
      regions.run("weir region declare-lost eu --yes-i-am-sure" + survivor);
      drivers.awaitCalls(3, call -> call.isLock() && call.isOk() && call.warned());
      OutageWrites.run(us.session(), alter.formatted("'us': 1"));
      drivers.awaitWrites(200);
      OutageWrites.run(us.session(), alter.formatted("'us': 1, 'eu': 1"));
      regions.cluster.startDatabase(regions.eu);

      DecisionView.Step step = regions.awaitAdvice("--repaired");
      assertThat(step.cause()).contains("declared lost");
      await().atMost(FailoverRegions.LIMIT).ignoreExceptions().untilAsserted(us::repair);
      regions.run(step.command());
      regions.run("weir region declare-back eu" + survivor);
      drivers.failBack();

      assertThat(drivers.finish()).isEmpty();
    }
  }

  @Test
  void silentFailoverRegion_failsNothing_andARestartedNodeMarksItsAnswers() throws Exception {
    try (var drivers = new FailoverDrivers("silent", regions)) {
      long begun = drivers.enter("silent");
      faults.freezeDatabase(regions.us);
      regions.awaitMode("fallback");
      drivers.awaitCalls(3, call -> call.isLock() && call.marked());
      assertThat(drivers.java.stats(begun, Long.MAX_VALUE, call -> !call.isLock()).failed())
          .isZero();
      restartLastNode("auto");
      String restarted = regions.eu.endpoints().getLast().toString();
      drivers.awaitCalls(
          5, call -> call.isWrite() && call.marked() && call.detail().endsWith(restarted));
      faults.thawAll();
      regions.awaitMode("home");

      assertThat(drivers.finish()).isEmpty();
      assertThat(drivers.nodeJs.calls()).anyMatch(CqlCall::marked);
    }
  }

  @Test
  void nodeWithAnotherSetting_isNamed() {
    try {
      restartLastNode("safe");
      assertThat(regions.awaitAdvice("failover-setting-differs").subject()).isEqualTo("eu-3");
    } finally {
      faults.kill(regions.eu.nodes().getLast().id());
    }
  }

  private static void restartLastNode(String failover) {
    faults.kill(regions.eu.nodes().getLast().id());
    regions.startNodes(regions.eu, failover);
  }
}

package dev.weir.node.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.database.driver.KnownDatabase;
import dev.weir.node.database.driver.StoreConnection;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.node.embedded.EmbeddedCassandra;
import dev.weir.node.embedded.SharedCassandra;
import dev.weir.node.server.Node;
import dev.weir.node.server.SharedDatabaseNode;
import dev.weir.node.server.admin.CopyPlanView;
import dev.weir.node.server.config.CopyConfig;
import dev.weir.topology.NodeAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans between two real databases, whose clusters have the same name. */
@Tag("copy")
class CopyPlanIT {
  private static final String OWN_KEYSPACE = "copy_plan_it";
  private static final String REPLICATION =
      " WITH replication = {'class': 'NetworkTopologyStrategy', 'eu': 1}";

  @TempDir private static Path directory;
  private static EmbeddedCassandra database;
  private static NodeAddress targetAddress;
  private static CqlSession source;
  private static CqlSession target;
  private static Node node;
  private static CopyHost host;

  @BeforeAll
  @SuppressWarnings("NullAway") // A plan with a second database needs no mirror and no store.
  static void start() {
    SharedCassandra shared = SharedCassandra.get();
    var sourceAddress = new NodeAddress(shared.host(), shared.port());
    source = connect(sourceAddress);
    var member = new CassandraMember("target", "127.0.32.11", "eu", "r1");
    String cluster = source.getMetadata().getClusterName().orElseThrow();
    database =
        EmbeddedCassandra.start(
            new DatabaseSpec(
                cluster, List.of(member), directory, DatabaseTuning.DEFAULT.disposable(384)));
    targetAddress = new NodeAddress("127.0.32.11", database.contactPoints().getFirst().getPort());
    target = connect(targetAddress);
    node =
        SharedDatabaseNode.start(
            OWN_KEYSPACE, Map.of("cql.listen", "127.0.0.1:0", "drain.timeout", "0s"));
    Duration timeout = Duration.ofSeconds(10);
    var connection =
        StoreConnection.of(List.of(sourceAddress), "eu", OWN_KEYSPACE).timingOutAfter(timeout);
    var clock = CopyClock.sleeping(InstantSource.system(), System::nanoTime);
    host =
        new CopyHost(
            "a",
            "eu",
            new CopyConfig(Optional.empty(), 2),
            connection,
            true,
            new KnownDatabase(),
            null,
            null,
            () -> Endpoints.NONE,
            () -> Endpoints.NONE,
            timeout,
            clock,
            new Random(1));
    both("CREATE KEYSPACE planned" + REPLICATION);
  }

  @AfterAll
  static void stop() {
    node.close();
    source.close();
    target.close();
    database.kill("target");
    database.close();
  }

  private static CqlSession connect(NodeAddress address) {
    return new DatabaseAccess(
            List.of(address), "eu", Optional.empty(), Optional.empty(), new KnownDatabase())
        .open(List.of(OWN_KEYSPACE), 1);
  }

  private static void both(String cql) {
    source.execute(cql);
    target.execute(cql);
  }

  private static CopySpec file(String table, NodeAddress to, String more) {
    return CopySpec.parse(
        "{'tables': ['%s'], 'to': {'contact-points': ['%s'], 'local-datacenter': 'eu'}%s}"
            .formatted(table, to, more)
            .replace('\'', '"'));
  }

  private static CopyPlanView plan(String table, String more) {
    return CopyPlanner.plan(file(table, targetAddress, more), host, false);
  }

  private static List<String> notes(CopyPlanView plan) {
    return plan.tables().stream().flatMap(table -> table.notKept().stream()).toList();
  }

  @Test
  void unencryptedTargetBeyondLoopback_needsTheOperatorsChoice() {
    // The wildcard is no loopback address, and yet no connection to it leaves this host.
    CopySpec remote = file("planned.t", new NodeAddress("0.0.0.0", 1), "");
    String chosen = remote.json().replace("\"eu\"", "\"eu\", \"plaintext\": true");

    assertThat(remote.to().orElseThrow().lacksEncryption()).isTrue();
    assertThatThrownBy(() -> CopyPlanner.plan(remote, host, false)).hasMessageContaining("to.tls");
    assertThat(CopySpec.parse(chosen).to().orElseThrow().lacksEncryption()).isFalse();
  }

  @Test
  void wholeKeyspace_getsStatementsThatRun() {
    Stream.of(
            "CREATE KEYSPACE \"Whole\"" + REPLICATION,
            "CREATE TYPE \"Whole\".\"Point\" (\"At\" vector<float, 3>, \"from\" tuple<int, text>)",
            "CREATE TYPE \"Whole\".route (stops frozen<list<frozen<\"Point\">>>)",
            """
            CREATE TABLE "Whole"."Trips" (a uuid, "B" date, c time, d inet, s int static, r route,
              v vector<float, 2>, m map<text, frozen<set<vector<float, 2>>>>, "x""y" text,
              PRIMARY KEY ((a, "B"), c, d))
            WITH CLUSTERING ORDER BY (c DESC, d ASC) AND default_time_to_live = 60 AND comment = 'c'
            """,
            "CREATE TABLE \"Whole\".views (k int PRIMARY KEY, n counter)",
            "CREATE INDEX by_time ON \"Whole\".\"Trips\" (c)")
        .forEach(source::execute);

    CopyPlanView lacking = plan("Whole.*", "");
    assertThat(lacking.obstacles()).hasSize(3).anyMatch(text -> text.contains("has a default TTL"));
    assertThat(notes(lacking)).anyMatch(note -> note.endsWith("the target lacks by_time"));
    List<String> create =
        lacking.tables().stream().flatMap(table -> table.create().stream()).toList();
    assertThat(create.toString()).doesNotContain("comment", "read_repair", "tablets");
    create.forEach(target::execute);

    CopyPlanView ready = plan("Whole.*", ", 'row-ttl': {'Whole.Trips': 'default'}");
    assertThat(ready.obstacles()).isEmpty();
    assertThat(ready.tables())
        .extracting(CopyPlanView.Table::name)
        .containsExactly("Whole.Trips", "Whole.views");
    assertThat(notes(ready)).noneMatch(note -> note.contains("could not try"));
    assertThat(plan("absent.*", "").obstacles()).singleElement().asString().contains("no tables");
    assertThat(plan(OWN_KEYSPACE + ".*", "").obstacles())
        .singleElement()
        .asString()
        .contains("Weir's own");
    assertThat(plan(OWN_KEYSPACE + ".messages", "").obstacles())
        .singleElement()
        .asString()
        .contains("Weir's own table");
  }

  @Test
  void rowsInTheTarget_needTheFlag_andSurviveThePlan() {
    both(
        "CREATE TABLE planned.taken (k int PRIMARY KEY, l list<int>) WITH ID ="
            + " 5a1c395e-b41f-11e5-9f22-ba0be0483c18");
    CopySpec file = file("planned.taken", targetAddress, "");
    assertThat(CopyPlanner.obstaclesToStart(file, host)).isEmpty();

    target.execute("UPDATE planned.taken SET l = [1] WHERE k = 0");
    assertThat(CopyPlanner.obstaclesToStart(file, host))
        .isEqualTo(CopyPlanner.plan(file, host, false).obstacles())
        .singleElement()
        .asString()
        .contains("--overwrite", "swapped");
    assertThat(CopyPlanner.plan(file, host, true).obstacles()).isEmpty();
    CopyPlanView allowed = plan("planned.taken", ", 'overwrite': true");
    assertThat(allowed.obstacles()).isEmpty();
    assertThat(notes(allowed)).noneMatch(note -> note.contains("could not try"));
    assertThat(target.execute("SELECT * FROM planned.taken").all()).hasSize(1);
  }

  @Test
  void rowsWithoutALastingCell_needARule_andOddWriteTimesANote() {
    both(
        "CREATE TABLE planned.members (k int, c int, s int static, v int, e set<int>, PRIMARY KEY"
            + " (k, c))");
    Stream.of(
            "(k, c, s) VALUES (1, 1, 1)",
            "(k, c, v, e) VALUES (1, 2, 1, {1}) USING TTL 9000",
            "(k, c, e) VALUES (1, 3, {1}) USING TIMESTAMP 1700000000000",
            "(k, c, v) VALUES (1, 4, 1) USING TIMESTAMP 1700000000000000000",
            "(k, s) VALUES (2, 1) USING TTL 9000")
        .forEach(row -> source.execute("INSERT INTO planned.members " + row));

    assertThat(plan("planned.members", "").obstacles())
        .singleElement()
        .asString()
        .contains("2 of 5 sampled rows", "row-ttl", "none", "cells", "default");
    CopyPlanView ruled = plan("planned.members", ", 'row-ttl': 'none'");
    assertThat(ruled.obstacles()).isEmpty();
    assertThat(notes(ruled).toString())
        .contains(
            "about 2 row markers",
            "1700000000000 is not",
            "1700000000000000000 lies in the future");
  }

  @Test
  void typeThatTheDriverCannotRead_isAnObstacle() {
    both("CREATE TYPE planned.point (at vector<float, 3>, pair tuple<int, text>)");
    both("CREATE TABLE planned.shapes (k int PRIMARY KEY, corners vector<frozen<point>, 2>)");
    assertThat(plan("planned.shapes", "").obstacles())
        .singleElement()
        .asString()
        .contains("cannot read a column's type");
  }

  @Test
  void largeRows_areSized() {
    both("CREATE TABLE planned.files (k int, c int, b blob, PRIMARY KEY (k, c))");
    for (int c = 0; c < 20; c++) {
      source.execute(
          "INSERT INTO planned.files (k, c, b) VALUES (1, ?, ?)",
          c,
          ByteBuffer.allocate(1_000_000));
    }
    CopyPlanView plan = plan("planned.files", "");
    assertThat(plan.tables().getFirst().rows()).isGreaterThanOrEqualTo(8);
    assertThat(notes(plan).toString())
        .contains("rests on the source's statistics")
        .doesNotContain("failed");
  }

  @Test
  void endpoint_isNoTarget() {
    both("CREATE TABLE planned.looped (k int PRIMARY KEY, v int)");
    CopySpec file = file("planned.looped", node.cqlAddress().orElseThrow(), ", 'overwrite': true");
    assertThat(CopyPlanner.plan(file, host, false).obstacles())
        .singleElement()
        .asString()
        .contains("is a Weir endpoint");
  }
}

package dev.weir.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.SyntaxError;
import com.datastax.oss.driver.internal.core.session.DefaultSession;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.Freezes;
import dev.weir.chaos.cluster.NodeGroup;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.cqlproxy.DatabaseFaultProxy;
import dev.weir.chaos.cluster.cqlproxy.StatementGauge;
import dev.weir.chaos.load.RequestSender;
import dev.weir.node.TestTimings;
import dev.weir.node.cli.Weir;
import dev.weir.node.embedded.CassandraInstallation;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** An operator finds and stops statements in a region of three node processes. */
@Tag("drivers")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StatementRulesIT {
  private static final String SLOW =
      "SELECT c FROM shop.events WHERE k = ? AND note = ? ALLOW FILTERING";
  private static final String EVENT = "SELECT c FROM shop.events WHERE k = 1";
  private static final String ITEM = "SELECT v FROM shop.items WHERE k = 1";
  private static final String BLOCKED = "Weir: blocked by rule ";
  private static final String GAUGED = "gauged-";
  private static final String HOSTILE =
      "<b>'a' \"b\"</b> %s{}\r\nFORGED \033[2J" + (char) 0x202e + "end";
  private static final int ORDINARY = 50;
  private static final Duration SPREAD = TestTimings.limit(Duration.ofSeconds(2));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path directory;

  private static Testbed testbed;
  private static StatementGauge gauge;
  private static NodeGroup group;
  private static RuleOperator operator;
  private static CqlSession application;
  private static List<Node> nodes;

  @BeforeAll
  static void start() {
    testbed = Testbed.start(CassandraInstallation.located(), Testbed.TUNING, directory);
    createTables();
    gauge = new StatementGauge(testbed.database().target().contactPoint(), GAUGED);

    group =
        testbed.startProcesses(
            IntStream.rangeClosed(1, 3).mapToObj(number -> Testbed.node("eu", number)).toList(),
            ClusterTuning.SMALL.withNodeJvm(List.of(DatabaseFaultProxy.NODE_FLAG)),
            Map.of("database.contact-points", gauge.address().toString()));

    operator = new RuleOperator(group.nodes().getFirst());
    application =
        ReplicatedRegion.session(testbed.endpoints().getFirst())
            .withApplicationName("shop")
            .withConfigLoader(ReplicatedRegion.withLongTimeouts(1).build())
            .build();
    eventually(() -> application.getMetadata().getNodes().size() == 3);
    nodes = List.copyOf(application.getMetadata().getNodes().values());
    eventually(() -> !connections().contains(null));
  }

  private static void createTables() {
    testbed.database().createKeyspace("shop");
    CqlSession direct = testbed.database().session();
    List.of(
            "CREATE TABLE shop.items (k bigint PRIMARY KEY, v text)",
            "CREATE TABLE shop.events (k int, c int, note text, PRIMARY KEY (k, c))",
            "CREATE TABLE shop.carts (name text, id uuid, day date, at timestamp, v text, PRIMARY"
                + " KEY ((name, id, day, at)))",
            "CREATE TABLE shop.kinds (k uuid PRIMARY KEY, t text, n double, b blob, d duration, m"
                + " map<text, int>, f boolean)")
        .forEach(direct::execute);
    PreparedStatement insert =
        direct.prepare("INSERT INTO shop.events (k, c, note) VALUES (0, ?, '')");
    for (int first = 0; first < 20_000; first += 1_000) {
      var batch = BatchStatement.builder(BatchType.UNLOGGED);
      IntStream.range(first, first + 1_000).forEach(row -> batch.addStatement(insert.bind(row)));
      direct.execute(batch.build());
    }
  }

  @AfterEach
  void removeRules() {
    operator.removeAll();
    eventually(() -> blocking(ITEM) + blocking(EVENT) == 0);
  }

  @AfterAll
  static void stop() {
    try (var _ = testbed;
        var _ = gauge) {
      application.close();
    }
  }

  /** The slow statement runs no more often than each ordinary one. */
  @Test
  @Order(1)
  void slowStatement_topsTheList_andOneCommandBlocksIt() {
    List<?> before = connections();
    PreparedStatement slow = application.prepare(SLOW);
    try (var _ = new Background(Duration.ofMillis(2), StatementRulesIT::runOrdinary)) {
      // A full window of ordinary statements is the hardest to overtake.
      await()
          .pollDelay(Duration.ofSeconds(10))
          .atMost(Duration.ofMinutes(1))
          .until(() -> operator.statements("--limit", "100").size() >= ORDINARY);
      long planted = System.nanoTime();
      try (var _ =
          new Background(
              Duration.ofMillis(300), n -> isBlocked(slow.bind(0, "n" + n).setNode(nodeOf(n))))) {
        JsonNode top =
            await()
                .pollInterval(Duration.ofMillis(500))
                .atMost(TestTimings.limit(Duration.ofSeconds(10)))
                .until(
                    () -> operator.statements().getFirst(),
                    first -> first.required("text").asString().equals(SLOW));
        System.out.printf(
            "the slow statement tops the list after %,d ms%n%s",
            since(planted).toMillis(), operator.text("statements", "--limit", "3"));
        String id = top.required("id").asString();

        long commanded = System.nanoTime();
        operator.add("--statement", id, "--block");
        eventually(() -> blocking(slow.bind(0, "any")) == 3);
        Duration spread = since(commanded);

        System.out.printf("3 nodes block it %,d ms after the command's start%n", spread.toMillis());
        assertThat(spread).isLessThan(SPREAD);
        assertThat(blocking("select c from shop.events where k=7 and note='x' allow filtering;"))
            .isEqualTo(3);
        assertThat(blocking(EVENT)).isZero();
      }
    }
    assertThat(connections()).isEqualTo(before);
  }

  private static void runOrdinary(int number) {
    String text =
        "SELECT v AS v%d FROM shop.items WHERE k = %d".formatted(number % ORDINARY, number);
    application.execute(SimpleStatement.newInstance(text).setNode(nodeOf(number)));
  }

  @Test
  @Order(2)
  void pythonDriver_getsTheError_andKeepsItsConnections() throws Exception {
    NodeAddress endpoint = testbed.endpoints().getFirst();
    try (var python =
        new DriverProcess(
            DriverProcess.python(
                DriverProcess.resource("blocked.py"),
                endpoint.host(),
                "" + endpoint.port(),
                EVENT,
                ITEM))) {
      python.awaitLine("ready");
      long launched = System.nanoTime();
      String[] block =
          operator.arguments(
              "rule", "add", "--table", "shop.events", "--block", "--reason", "ask Ada");
      try (var weir =
          new DriverProcess(DriverProcess.java(DriverProcess.CLASS_PATH, Weir.class, block))) {
        eventually(() -> blocking(EVENT) == 3);
        System.out.printf(
            "3 nodes block %,d ms after the launch of the command's JVM%n",
            since(launched).toMillis());
        weir.finish();
      }

      List<String> lines = python.finish();
      lines.forEach(line -> System.out.println("Python: " + line));
      assertThat(lines)
          .endsWith("3 of 3 connections kept")
          .filteredOn(line -> line.contains(BLOCKED) && line.contains("(ask Ada)"))
          .hasSize(3);
    }
  }

  @Test
  @Order(3)
  void limit_holdsForTheRegion() {
    int free = mostAtOnce();
    String id = operator.add("--table", "shop.events", "--limit", "4");
    eventually(
        () -> group.nodes().stream().noneMatch(node -> new RuleOperator(node).rules().isEmpty()));

    int limited = mostAtOnce();

    System.out.printf(
        "at the database at once: %d, and %d under %s with --limit 4%n", free, limited, id);
    assertThat(free).isGreaterThan(4);
    assertThat(limited).isEqualTo(4);
  }

  private static int mostAtOnce() {
    PreparedStatement slow = application.prepare(SLOW);
    var most = new AtomicInteger();
    try (var _ =
        new Background(
            Duration.ofMillis(1), _ -> most.accumulateAndGet(gauge.running(), Math::max))) {
      RequestSender scans =
          n ->
              application
                  .executeAsync(slow.bind(0, GAUGED + n).setNode(nodeOf((int) n)))
                  .exceptionally(shed -> {
                    assertThat(shed).hasMessageContaining("overloaded, not run");
                    return null;
                  });
      scans.sendAll(120, 12);
    }
    return most.get();
  }

  @Test
  @Order(4)
  void partition_isFoundByATypedKey() {
    PreparedStatement read = application.prepare("SELECT v FROM shop.items WHERE k = ?");
    PreparedStatement write = application.prepare("UPDATE shop.items SET v = '' WHERE k = ?");

    operator.add("--table", "shop.items", "--partition", "-42", "--block");

    eventually(() -> blocking(read.bind(-42L)) == 3);
    assertThat(blocking("DELETE FROM shop.items WHERE k = -42")).isEqualTo(3);
    assertThat(
            blocking(
                BatchStatement.newInstance(BatchType.UNLOGGED, write.bind(1L), write.bind(-42L))))
        .isEqualTo(3);
    assertThat(blocking(read.bind(42L))).isZero();
  }

  @Test
  @Order(5)
  void partition_isFoundByACompositeKey() {
    PreparedStatement read =
        application.prepare(
            "SELECT v FROM shop.carts WHERE at = ? AND day = ? AND id = ? AND name = ?");
    var id = UUID.fromString("abcdef01-2345-4678-9abc-def012345678");
    var day = LocalDate.parse("2024-02-29");
    var at = Instant.parse("2024-02-29T12:00:00Z");
    String key = "('O''Hara, (Zoë)', %s, '%s', '%s')".formatted(id, day, at);

    operator.add("--table", "shop.carts", "--partition", key, "--block");

    eventually(() -> blocking(read.bind(at, day, id, "O'Hara, (Zoë)")) == 3);
    assertThat(blocking("INSERT INTO shop.carts (name, id, day, at) VALUES " + key)).isEqualTo(3);
    assertThat(blocking(read.bind(at.plusMillis(1), day, id, "O'Hara, (Zoë)"))).isZero();
  }

  @Test
  @Order(6)
  void noLiteral_appearsInTheList() {
    String key = "deadbeef-feed-4ace-babe-facadedecade";
    String insert = "INSERT INTO shop.kinds (k, t, n, b, d, m, f) VALUES (" + key + ", %s)";
    List.of(
            insert.formatted("'it''s secret', -7.5e-3, 0xdeadbeef, P7Y7M, {'secret': 7}, true"),
            insert.formatted("$$a ' secret$$, NaN, 0x, 7h7m, {}, /* secret */ false"),
            insert.formatted("null, -Infinity, null, P0007-07-07T07:07:07, null, null"),
            "BEGIN BATCH UPDATE shop.kinds USING TTL 7 SET m['secret'] = 7 WHERE k IN ("
                + key
                + ") APPLY BATCH")
        .forEach(application::execute);
    assertThatThrownBy(
            () -> application.execute("SELECT t FROM shop.kinds WHERE t = 'it's secret'"))
        .isInstanceOf(SyntaxError.class);

    List<JsonNode> listed = operator.statements("--limit", "100");
    assertThat(listed.stream().map(each -> each.path("text").asString()))
        .filteredOn(text -> text.contains("kinds"))
        .containsExactlyInAnyOrder(
            "INSERT INTO shop.kinds (k, t, n, b, d, m, f) VALUES (?, ?, ?, ?, ?, ?, ?)",
            "BATCH UPDATE shop.kinds USING ttl ? SET m[?] = ? WHERE k IN ?",
            "SELECT shop.kinds…");
    assertThat(listed + operator.text("statements", "--limit", "100"))
        .doesNotContain("secret", "deadbeef");
  }

  @Test
  @Order(7)
  void markupQuotesAndLineEnds_stayText_inTerminalAndLog() throws IOException {
    application.execute(
        "SELECT v AS \"%s\" FROM shop.items".formatted(HOSTILE.replace("\"", "\"\"")));
    String added =
        operator.text("rule", "add", "--caller", HOSTILE, "--block", "--reason", HOSTILE);
    operator.add("--table", "shop.items", "--block", "--reason", HOSTILE);
    eventually(() -> blocking(ITEM) == 3);

    assertIsText(added);
    assertIsText(operator.text("statements", "--limit", "100"));
    assertIsText(operator.text("rule", "ls"));
    assertThatThrownBy(() -> application.execute(ITEM))
        .satisfies(error -> assertIsText(error.getMessage()));
    assertThat(new RuleOperator(group.nodes().getLast()).rules())
        .extracting(rule -> rule.findValue("reason").asString())
        .containsExactly(HOSTILE, HOSTILE);
    var logs = new StringBuilder();
    for (NodePlan node : group.nodes()) {
      logs.append(Files.readString(directory.resolve(node.id() + ".log")));
    }
    assertIsText(logs.toString());
  }

  private static void assertIsText(String output) {
    assertThat(output)
        .contains("<b>", "FORGED")
        .doesNotContain("\nFORGED", "\r", "\033", Character.toString(0x202e));
    output.lines().filter(line -> line.contains("FORGED")).limit(1).forEach(System.out::println);
  }

  @Test
  @Order(8)
  void rule_spreadsWhileTheDatabaseIsFrozen() {
    var read = SimpleStatement.newInstance(EVENT).setTimeout(Duration.ofMillis(200));
    try (var _ = Freezes.of(testbed.cassandra().pid("db-1"), directory)) {
      long commanded = System.nanoTime();
      var added =
          CompletableFuture.supplyAsync(() -> operator.add("--table", "shop.events", "--block"));
      eventually(() -> blocking(read) == 3);
      Duration spread = since(commanded);
      added.join();

      System.out.printf(
          "frozen database: 3 nodes block after %,d ms, the command ends after %,d ms%n",
          spread.toMillis(), since(commanded).toMillis());
      assertThat(spread).isLessThan(SPREAD);
    }
  }

  @Test
  @Order(9)
  void rule_outlastsTheDeathOfAllNodes_withItsEnd() {
    operator.add("--table", "shop.events", "--block", "--for", "1h");
    String until = operator.rules().getFirst().findValue("until").asString();
    group.nodes().forEach(group::kill);
    try (var _ =
        new Background(
            Duration.ofMillis(10), n -> assertNotServed(testbed.endpoints().get(n % 3)))) {
      group.start();
    }

    eventually(() -> blocking(EVENT) == 3);
    assertThat(blocking(ITEM)).as("nodes with a removed rule").isZero();
    assertThat(operator.rules())
        .map(rule -> rule.findValue("until").asString())
        .containsExactly(until);
  }

  @Test
  @Order(10)
  void rule_endsAtAllNodes_andNotBeforeItsTime() {
    long commanded = System.nanoTime();
    operator.add("--table", "shop.events", "--block", "--for", "8s");
    eventually(() -> blocking(EVENT) == 3);

    eventually(() -> blocking(EVENT) < 3);

    assertThat(since(commanded)).isGreaterThan(Duration.ofSeconds(8));
    eventually(() -> operator.rules().isEmpty() && blocking(EVENT) == 0);
  }

  /**
   * A driver's pause before it reconnects would hide a node that listens before it has its rules.
   */
  private static void assertNotServed(NodeAddress endpoint) {
    try (var connection = new RawConnection(endpoint)) {
      assertThat(RawConnection.describe(connection.call(EVENT))).startsWith("error");
    } catch (IOException _) {
      // The node has yet to listen.
    }
  }

  private static long blocking(String text) {
    return blocking(SimpleStatement.newInstance(text));
  }

  /** Counts the nodes that block a statement. The others must serve it. */
  private static long blocking(Statement<?> statement) {
    return nodes.stream().filter(node -> isBlocked(statement.setNode(current(node)))).count();
  }

  /**
   * The first node to restart may list only itself. The driver then forgets the others, and makes
   * new objects when they return.
   */
  private static Node current(Node node) {
    return application.getMetadata().getNodes().getOrDefault(node.getHostId(), node);
  }

  private static boolean isBlocked(Statement<?> statement) {
    try {
      application.execute(statement);
      return false;
    } catch (InvalidQueryException e) {
      assertThat(e).hasMessageStartingWith(BLOCKED);
      return true;
    }
  }

  /** The driver's connection to each node, or null. A reconnect makes a new object. */
  private static List<?> connections() {
    var session = (DefaultSession) application;
    return nodes.stream().map(node -> session.getChannel(node, "")).toList();
  }

  private static Node nodeOf(int number) {
    return nodes.get(number % nodes.size());
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  private static void eventually(Callable<Boolean> condition) {
    await()
        .atMost(TestTimings.EVENTUALLY)
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptionsInstanceOf(DriverException.class)
        .until(condition);
  }
}

package dev.weir.node.server.operations.console;

import static dev.weir.node.server.operations.console.ConsoleTab.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.weir.node.TestAddresses;
import dev.weir.node.cli.CommandsInProcess;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.node.embedded.EmbeddedCassandra;
import dev.weir.node.embedded.TestSessions;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A full node, and a proxy that needs a token, serve one database. Both get the same troubles at
 * once. Their consoles and commands must name each trouble, and drop it without further traffic.
 */
@Tag("tools")
class ConsoleFaultsIT {

  private static final String HEADLINE = "#advice-title";
  private static final String HOT_KEY = "C:\\new\\user";
  private static final String DATABASE = "db";

  @TempDir private static Path directory;
  private static final List<AutoCloseable> started = new ArrayList<>();
  private static int nextPort = TestAddresses.basePort();
  private static EmbeddedCassandra database;
  private static List<Served> both;

  /** A running {@code weir node} or {@code weir proxy}, with its console. */
  private record Served(
      String name, InetSocketAddress cql, Map<String, String> environment, ConsoleTab tab) {

    /** Returns the command's exit status, a line end, and its output. */
    String weir(String... arguments) {
      var weir = new CommandsInProcess(environment);
      return weir.run(arguments) + "\n" + weir.out() + weir.err();
    }
  }

  /** The same statements for both, until it is closed. It ignores their errors. */
  private static final class Load implements AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<CqlSession> sessions =
        both.stream()
            .map(each -> TestSessions.at(each.cql()).withApplicationName("storefront").build())
            .toList();

    void repeat(int perSecond, String text, ConsistencyLevel level, Supplier<Object> key) {
      for (CqlSession session : sessions) {
        var prepared = session.prepare(text);
        send(session, perSecond, () -> prepared.bind(key.get()).setConsistencyLevel(level));
      }
    }

    void repeat(int perSecond, String text) {
      sessions.forEach(each -> send(each, perSecond, () -> SimpleStatement.newInstance(text)));
    }

    private void send(CqlSession session, int perSecond, Supplier<Statement<?>> next) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> session.executeAsync(next.get()), 0, 1_000 / perSecond, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
      timer.close();
      sessions.forEach(CqlSession::close);
    }
  }

  @BeforeAll
  static void start() throws IOException {
    var member = new CassandraMember(DATABASE, TestAddresses.host(), "eu", "r1");
    var tuning = DatabaseTuning.DEFAULT.disposable(384);
    database =
        closeLater(
            EmbeddedCassandra.start(
                new DatabaseSpec("faults", List.of(member), directory.resolve("db"), tuning)));
    try (CqlSession direct = TestSessions.at(member.contactPoint()).build()) {
      direct.execute(
          "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'eu': 1}");
      direct.execute("CREATE TABLE shop.\"Odd\" (k text PRIMARY KEY, a int, b int)");
      direct.execute("CREATE TABLE shop.likes (k int PRIMARY KEY, n counter)");
    }
    String contact = member.address() + ":" + member.cqlPort();
    String secret = directory.resolve("weir.secret").toString();
    assertThat(new CommandsInProcess(Map.of()).run("secret", "create", secret)).isZero();
    Path yaml =
        Files.writeString(
            directory.resolve("node.yaml"),
            "database: {contact-points: '%s', keyspace: chat, create-replication: eu=1}"
                .formatted(contact));
    Chromium chromium = closeLater(new Chromium());
    both =
        List.of(
            serve(chromium, Map.of(), "node", "--config", yaml.toString(), "--set", "id=eu-1"),
            serve(
                chromium,
                Map.of("WEIR_SECRET_FILE", secret),
                "proxy",
                contact,
                "--secret",
                secret));
    var issuer = new CommandsInProcess(Map.of());
    issuer.run(
        "token", "issue", "--key", secret, "--subject", "anna", "--role", "inspect", "--for", "1h");
    ConsoleTab locked = both.getLast().tab();
    locked.page().fill("#token", issuer.out().strip());
    locked.page().keyboard().press("Enter");
    for (Served each : both) {
      each.tab().awaitText("#totals", "No requests have arrived", ":" + each.cql().getPort());
      each.tab().screenshot(each.name() + "-idle");
    }
  }

  private static Served serve(Chromium chromium, Map<String, String> login, String... command) {
    var cql = new InetSocketAddress("127.0.0.1", nextPort++);
    var admin = new NodeAddress("127.0.0.1", nextPort++);
    String[] arguments =
        Stream.concat(
                Stream.of(command),
                Stream.of(
                        "listen=127.0.0.1:0",
                        "admin.listen=" + admin,
                        "cql.listen=127.0.0.1:" + cql.getPort(),
                        "cql.plaintext=true",
                        "warm-up=0s",
                        "drain.timeout=0s")
                    .flatMap(setting -> Stream.of("--set", setting)))
            .toArray(String[]::new);
    var weir = new CommandsInProcess(Map.of());
    Thread running = Thread.ofPlatform().start(() -> weir.run(arguments));
    closeLater(weir::interrupt);
    await().until(() -> weir.out().contains("ready") || !running.isAlive());
    assertThat(running.isAlive()).as(weir.err()).isTrue();
    var environment = new HashMap<>(login);
    environment.put("WEIR_ADMIN", admin.toString());
    ConsoleTab tab = login.isEmpty() ? chromium.open(admin) : chromium.openWithTls(admin);
    return new Served(command[0], cql, environment, closeLater(tab));
  }

  private static <T extends AutoCloseable> T closeLater(T part) {
    started.add(part);
    return part;
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable part : started.reversed()) {
      part.close();
    }
  }

  /** A failed test must not leave a panel or a pause to the next one. */
  @AfterEach
  void reloadPages() {
    both.forEach(each -> each.tab().page().reload());
  }

  private static void awaitNoIssues() {
    for (Served each : both) {
      each.tab().awaitText(HEADLINE, "No issues");
      await().until(() -> each.weir("status", "--strict"), out -> out.startsWith("0"));
      assertThat(each.weir("advise")).contains("No issues");
    }
  }

  @Test
  void failingRequests_areInTheHeadlineAndTheAdvice_butFailNoHealthCheck() {
    awaitNoIssues();
    try (Load load = new Load()) {
      load.repeat(30, "SELECT n FROM shop.likes WHERE k = ?", ConsistencyLevel.TWO, () -> 1);
      load.repeat(30, "UPDATE shop.likes SET n = n + 1 WHERE k = ?", ConsistencyLevel.TWO, () -> 1);
      load.repeat(10, "SELECT missing FROM shop.likes WHERE k = 1");
      for (Served each : both) {
        ConsoleTab tab = each.tab();
        tab.awaitText("#advice", "Requests fail", "UNAVAILABLE", "INVALID_ARGUMENT", "storefront");
        assertThat(tab.page().title()).startsWith("✖ 2 issues");
        tab.awaitText("#statements", "SELECT missing FROM shop.likes WHERE k = ?");
        tab.screenshots(each.name() + "-failing");
        assertThat(each.weir("advise")).contains("CRITICAL  requests-failing", "requests-rejected");
        assertThat(each.weir("status", "--strict")).startsWith("0");
      }
    }
    awaitNoIssues();
    for (Served each : both) {
      ConsoleTab tab = each.tab();
      tab.awaitText("#statements", "No CQL statement in the last");
      tab.page().locator("#slow .open").first().click();
      tab.awaitText("#details", "shop.likes", "last call", "--block");
      tab.screenshot(each.name() + "-past-statement");
      tab.page().click("#details-close");
    }
  }

  @Test
  void frozenDatabase_isHealthyAgain_withoutAnyTraffic() throws Exception {
    awaitNoIssues();
    signal("-STOP");
    try {
      for (Served each : both) {
        each.tab().awaitText("#database .state", "down");
        each.tab().awaitText("#advice", "The database is down");
        assertThat(each.weir("status", "--strict")).startsWith("1");
        each.tab().page().locator("#advice .open").first().click();
        each.tab().awaitText(".runbook", "With one region");
        assertThat(each.tab().text(".runbook")).doesNotContain("eu's");
        each.tab().screenshot(each.name() + "-outage");
        each.tab().page().click("#details-close");
      }
    } finally {
      signal("-CONT");
    }
    awaitNoIssues();
    for (Served each : both) {
      each.tab().awaitText("#database tbody", "up", " ago");
      assertThat(each.weir("status")).containsPattern(" up .*s ago\\)");
      each.tab().screenshot(each.name() + "-recovered");
    }
  }

  private static void signal(String name) throws IOException, InterruptedException {
    String pid = Long.toString(database.pid(DATABASE));
    assertThat(new ProcessBuilder("kill", name, pid).start().waitFor()).isZero();
  }

  @Test
  void hotPartitions_ofReadsAndOfWrites_leadToTheirOwnStatements() throws IOException {
    Random random = new Random(1);
    try (Load load = new Load()) {
      var one = ConsistencyLevel.ONE;
      load.repeat(50, "SELECT a FROM shop.\"Odd\" WHERE k = ?", one, () -> HOT_KEY);
      load.repeat(60, "SELECT b FROM shop.\"Odd\" WHERE k = ?", one, () -> "" + random.nextInt());
      load.repeat(70, "UPDATE shop.likes SET n = n + 1 WHERE k = ?", one, () -> 7);
      load.repeat(30, "UPDATE shop.\"Odd\" SET a = 1 WHERE k = 'tea'");
      for (Served each : both) {
        assertWrittenPartitionsAreNamed(each);
        assertReadPartitionHasItsStatement(each);
      }
    }
  }

  private static void assertWrittenPartitionsAreNamed(Served served) {
    ConsoleTab tab = served.tab();
    for (String key : List.of("(7)", "tea")) {
      String writes = "#hot tr:has-text('%s') [data-title='writes/s']".formatted(key);
      await().until(() -> tab.text(writes).matches("[2-9]\\d"));
    }
    await()
        .untilAsserted(() ->
            assertThat(served.weir("top")).containsPattern("shop.likes +\\(7\\) +0 +0 +[2-9]\\d "));
    tab.screenshots(served.name() + "-hot");
    tab.page().click("#hot .open:has-text('(7)')");
    tab.awaitText(".related", "UPDATE shop.likes");
    tab.page().click("#details-close");
  }

  private static void assertReadPartitionHasItsStatement(Served served) throws IOException {
    ConsoleTab tab = served.tab();
    // A statement's rate is a mean of 10 to 15 s, and a low one gets no offer to reuse answers.
    String calls = "#statements tr:has-text('SELECT a') [data-title='calls/s']";
    await().until(() -> tab.text(calls).matches("[3-9]\\d"));
    // The pause keeps the rows in their order.
    tab.page().click("#pause");
    tab.page().click("#statements .open:has-text('SELECT b')");
    tab.awaitText("#details", "SELECT b FROM shop.\"Odd\"", "Block it");
    assertThat(tab.text("#details .offers, #details .related")).doesNotContain("Reuse", HOT_KEY);
    tab.page().click("#details-close");

    tab.page().click("#hot .open:has-text('user')");
    tab.awaitText(".related", "SELECT a FROM");
    assertThat(tab.text(".related")).doesNotContain("SELECT b", "UPDATE");
    tab.screenshot(served.name() + "-partition");
    List<String> block = tab.copyArguments(".offers li:has-text('Block it')");
    tab.page().click(".related .open");
    tab.awaitText("#details", "SELECT a FROM", HOT_KEY);
    tab.page().click("#details-close");
    tab.page().click("#pause");
    // The details keep the offers of their opening, when a slow database may have run few queries.
    await()
        .pollInSameThread()
        .untilAsserted(() -> {
          tab.page().click("#statements .open:has-text('SELECT a')");
          String details = tab.text("#details");
          tab.page().click("#details-close");
          assertThat(details).contains("Reuse its answers", HOT_KEY);
        });

    assertThat(served.weir(block.toArray(String[]::new))).startsWith("0");
    tab.awaitText(HEADLINE, "Rules refuse statements");
    // Refusals leave the status at 0, but a stall of the database does not.
    await()
        .untilAsserted(() ->
            assertThat(served.weir("status", "--strict"))
                .startsWith("0")
                .containsPattern("rules +refused"));
    tab.screenshots(served.name() + "-blocked");
    tab.page().click("#rules [data-title=id] .open");
    assertThat(served.weir(tab.copyArguments(".related").toArray(String[]::new))).startsWith("0");
    tab.page().click("#details-close");
  }
}

package dev.weir.chaos.promises;

import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.WeirException;
import dev.weir.node.embedded.TestSessions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** What running nodes answer to commands, to HTTP requests, and to Prometheus. */
@Tag("releases")
@Tag("core")
class RunningNodesIT {

  private static final Snapshot COMMANDS = new Snapshot("command-answers.txt");
  private static final Snapshot ROUTES = new Snapshot("http.txt");
  private static final Snapshot METRICS = new Snapshot("metrics.txt");

  /** A released result that was wrong: there is no such message. The list also has status 1. */
  private static final String CORRECTED = "weir delete 42 1: status 0";

  /** These nodes never export the matching metrics, so their declarations count instead. */
  private static final Pattern NEEDS_FAILOVER_LOAD_OR_TLS =
      Pattern.compile("^weir_(failover_(hedges|transitions)|hot_channel_|tls_certificate_)");

  private static final Duration SOON = Duration.ofSeconds(40);
  private static final long READ_EVERY_MILLIS = 50;

  @TempDir private static Path directory;
  private static final ScheduledExecutorService reader = Executors.newScheduledThreadPool(1);
  private static Deployment deployment;
  private static WeirClient client;
  private static WeirClient remoteClient;
  private static CqlSession session;
  private static HttpAnswers eu;
  private static Set<String> metricsAtStart;

  @BeforeAll
  static void start() throws Exception {
    deployment =
        Deployment.start(
            directory.resolve("data"),
            _ ->
                Map.of(
                    "cql.failover",
                    "region",
                    "cql.rules",
                    "--table weir.channel_names --max-age 1ms"));
    client = WeirClient.connect(ClientConfig.of(deployment.contact(0)));
    remoteClient = WeirClient.connect(ClientConfig.of(deployment.contact(1)));
    eu = new HttpAnswers(deployment.admin(0));
    metricsAtStart = MetricFamilies.of(eu.get("/metrics"));
    useTheEndpoint();
    var _ =
        reader.scheduleWithFixedDelay(
            () -> {
              var _ = client.channel(42).latestAsync(1);
              var _ = remoteClient.channel(42).latestAsync(1);
            },
            0,
            READ_EVERY_MILLIS,
            TimeUnit.MILLISECONDS);
    await()
        .atMost(SOON)
        .until(() -> {
          String regions = eu.get("/regions");
          return regions.contains("\"fresh\"") && !regions.contains("\"hot\":[]");
        });
  }

  /** Gives the CQL report a partition and a caller, and the region a dead node's claim. */
  private static void useTheEndpoint() {
    session = TestSessions.at(deployment.cql(0)).build();
    var read =
        session.prepare("SELECT name FROM weir.channel_names WHERE channel_id = ?").bind(42L);
    session.execute(read);
    // The lists of statements and of hot partitions cover only the last seconds.
    var _ =
        reader.scheduleWithFixedDelay(
            () -> session.executeAsync(read), 0, 5 * READ_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    // Its timestamp is above that of a retired claim, so each test can forget the node again.
    session.execute(
        "INSERT INTO weir.region_claims (region, holder, node, version, stance, conditions)"
            + " VALUES ('eu', 1, 'dead', 1, 'waiting', 'nowhere')");
  }

  @AfterAll
  static void stop() {
    reader.shutdownNow();
    session.close();
    client.close();
    remoteClient.close();
    eu.close();
    deployment.close();
  }

  @Test
  void releasedRoutes_answerWithTheSameFields() {
    settled(() -> {
      Set<String> present = eu.of(HttpAnswers.REQUESTS);
      present.addAll(duringAFinding(() -> eu.of("GET /advice")));
      present.addAll(CopyDocuments.fields());
      present.addAll(FailoverDocuments.decisionsIn(present));
      present.addAll(rareDatabaseFields(present));
      ROUTES.check(present);
    });
  }

  /** A database node has these fields only after recent statements, or after an error. */
  private static List<String> rareDatabaseFields(Set<String> present) {
    return present.stream()
        .filter(line -> line.endsWith(".database_nodes[].state string"))
        .flatMap(line ->
            Stream.of("latency_micros number", "last_error string", "last_error_ago_millis number")
                .map(field -> line.replace("state string", field)))
        .toList();
  }

  /** An empty list of advice would hide its fields. */
  private static Set<String> duringAFinding(Callable<Set<String>> ask) throws Exception {
    eu.of("POST /regions/us/declare-lost?sure");
    try {
      await().atMost(SOON).until(() -> eu.get("/advice").contains("declared lost"));
      return ask.call();
    } finally {
      eu.of("POST /regions/us/declare-back");
    }
  }

  @Test
  void releasedCommands_endAndAnswerTheSame() throws Exception {
    String line = "{\"channel\":41,\"at\":0,\"author\":7,\"content\":\"hello\"}\n";
    Path file = Files.writeString(directory.resolve("chat.json"), line);
    Path broken = Files.writeString(directory.resolve("broken.json"), line + "nonsense\n");
    CommandAnswers answers = new CommandAnswers(deployment.contact(0), deployment.admin(0));
    settled(() -> {
      String id = client.channel(42).append(7, "hello").toString();
      Map<String, String> values =
          Map.of(
              "ID",
              id,
              "FILE",
              file.toString(),
              "BROKEN",
              broken.toString(),
              "EXPORT",
              file + ".gz");
      Set<String> present = answers.of(CommandAnswers.WITH_NODES, values);
      present.addAll(duringAFinding(() -> answers.of("advise", Map.of())));
      present.add(CORRECTED);
      JsonShape.of(JsonMapper.shared().readTree(deployment.readyLine(0)))
          .forEach(field -> present.add("weir node: " + field));
      present.addAll(FailoverDocuments.decisionsIn(present));
      present.addAll(rareDatabaseFields(present));
      COMMANDS.check(present);
    });
  }

  /** Every declared metric must be listed, and so must each library metric present at the start. */
  @Test
  void releasedMetrics_areStillThere() throws Exception {
    Set<String> required = MetricFamilies.declared();
    required.addAll(metricsAtStart);
    settled(() -> {
      Set<String> present = MetricFamilies.of(eu.get("/metrics"));
      required.stream().filter(NEEDS_FAILOVER_LOAD_OR_TLS.asPredicate()).forEach(present::add);
      METRICS.check(present, required);
    });
  }

  /** Nodes need a moment to count reads and to discover each other. */
  private static void settled(ThrowingRunnable check) {
    await().pollInSameThread().ignoreExceptionsInstanceOf(WeirException.class).untilAsserted(check);
  }
}

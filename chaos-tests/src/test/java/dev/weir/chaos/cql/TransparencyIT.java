package dev.weir.chaos.cql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.cql.CorpusRunner.Transcript;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Unmodified drivers and applications get the same answers from two endpoints as from the database.
 */
@Tag("long")
class TransparencyIT {

  private static final int SLOT = (int) (ProcessHandle.current().pid() % 10);
  private static final String SUBNET = "127.28." + SLOT + ".";
  private static final NodeAddress DATABASE = new NodeAddress(SUBNET + 9, CassandraMember.CQL_PORT);
  private static final NodeAddress FIRST = new NodeAddress(SUBNET + 1, 9_142);
  private static final NodeAddress SECOND = new NodeAddress(SUBNET + 2, 9_142);
  private static final List<NodePlan> NODES =
      List.of(
          NodePlan.local("eu-1", 19_000 + 2 * SLOT).withCql(FIRST),
          NodePlan.local("eu-2", 19_001 + 2 * SLOT).withCql(SECOND));

  private static final String REQUESTS = "weir_cql_requests_total";
  private static final String JOINED = "weir_cql_reads_joined_total";
  private static final int CHAT_USERS = 48;
  private static final int READS_PER_USER = 15;

  @TempDir private static Path directory;
  private static LocalCluster cluster;
  private static List<CorpusStep> steps;
  private static Path stepsFile;

  @BeforeAll
  static void start() throws IOException {
    List<String> statements = CorpusStep.statements();
    assertThat(statements).hasSizeGreaterThanOrEqualTo(300);
    steps = statements.stream().flatMap(CorpusStep::parse).toList();
    stepsFile = directory.resolve("steps.json");
    CorpusStep.JSON.writeValue(stepsFile, steps);

    RegionPlan region =
        new RegionPlan(new Region("eu"), 0, DATABASE.host(), NODES).with(Map.of("cql.share", "on"));
    cluster = LocalCluster.start(List.of(region), ClusterTuning.SMALL, directory, step -> {});
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            NODES.stream()
                .map(NodeMetrics::of)
                .allMatch(node -> node.members() == 2 && node.owned() > 0));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({
    "APACHE_JAVA, org.apache.cassandra, 0, 4",
    "SCYLLA_JAVA, com.scylladb,         0, 4",
    "NODE_JS,     Node.js,              0, 4",
    "PYTHON,      Python,               0, 4",
    "PYTHON,      Python,               3, 3",
  })
  void corpus_getsEqualAnswers(CorpusDriver driver, String name, int configured, int negotiated)
      throws Exception {
    Transcript direct = driver.run(stepsFile, DATABASE, configured);
    double requests = total(REQUESTS);
    Transcript proxied = driver.run(stepsFile, FIRST, configured);

    assertThat(differences(direct, proxied)).isEmpty();
    assertThat(proxied.driver()).contains(name);
    assertThat(proxied.version()).isEqualTo(negotiated);
    assertThat(direct.coordinators()).containsOnly(DATABASE.toString());
    assertThat(proxied.coordinators()).containsOnly(FIRST.toString(), SECOND.toString());
    assertThat(total(REQUESTS) - requests).isGreaterThan(steps.size());
  }

  private static List<String> differences(Transcript direct, Transcript proxied) {
    List<String> differences = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      CorpusStep step = steps.get(i);
      // Directly on v4, Java drivers decode by outdated columns. The simple statement is right.
      Set<String> expected = direct.answers().get(step.altered() && step.prepare() ? i - 1 : i);
      Set<String> actual = proxied.answers().get(i);
      if (!expected.stream().allMatch(step::expects)) {
        differences.add("%s%n  the database contradicts the corpus: %s".formatted(step, expected));
      } else if (!actual.equals(expected)) {
        differences.add("%s%n  database: %s%n  endpoint: %s".formatted(step, expected, actual));
      }
    }
    return differences;
  }

  @Test
  void chatExample_sharesReadsOfAHotChannel_andMissesNoMessage() throws Exception {
    double joined = total(JOINED);
    List<String> posted = new CopyOnWriteArrayList<>();
    try (ChatApplication proxied = new ChatApplication(FIRST);
        ChatApplication direct = new ChatApplication(DATABASE);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> users = new ArrayList<>();
      for (int user = 0; user < CHAT_USERS; user++) {
        ChatApplication writer = user % 2 == 0 ? direct : proxied;
        int turn = user % READS_PER_USER;
        users.add(
            threads.submit(() -> {
              chat(proxied, writer, turn, posted);
              return null;
            }));
      }
      for (Future<?> user : users) {
        user.get();
      }
      assertThat(proxied.latest().toString()).isEqualTo(direct.latest().toString());
      assertThat(direct.latest().findValuesAsString("content"))
          .hasSize(CHAT_USERS)
          .containsOnly("héllo");
    }
    assertThat(total(JOINED)).isGreaterThan(joined);
  }

  /** Polls the channel and posts once. The messages of all users fit on one page. */
  private static void chat(
      ChatApplication reader, ChatApplication writer, int turn, List<String> posted)
      throws IOException, InterruptedException {
    for (int read = 0; read < READS_PER_USER; read++) {
      if (read == turn) {
        posted.add(writer.post("héllo"));
      }
      List<String> missing = new ArrayList<>(posted);
      missing.removeAll(reader.latest().findValuesAsString("message_id"));
      assertThat(missing).as("messages acknowledged before the read, and not in it").isEmpty();
    }
  }

  private static double total(String metric) {
    return NODES.stream().mapToDouble(node -> NodeMetrics.of(node).sum(metric)).sum();
  }
}

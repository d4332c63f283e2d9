package dev.weir.chaos.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.chaos.cluster.cqlproxy.SlowAnswerProxy;
import dev.weir.client.Channel;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Body;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.node.TestAddresses;
import dev.weir.node.cli.CommandsInProcess;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.node.embedded.EmbeddedCassandra;
import dev.weir.node.embedded.TestSessions;
import dev.weir.node.foundation.config.ConfigFile;
import dev.weir.node.server.Node;
import dev.weir.node.server.config.NodeConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Gives two nodes on two Cassandra nodes several real troubles at once, and asks {@code weir
 * advise}. The troubles overlap, because each rule needs a window or two.
 */
@Tag("tools")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProvokedAdviceIT {

  private static final String HOSTILE = "<script>'\"\n\u001b[2J";
  private static final String ESCAPED = "<script>'\"\\n\\u001b[2J";
  private static final long SCRAPED = -42;
  private static final long EMPTIED = 43;
  private static final int DELETED = 1_500;
  private static final MessageId FIRST = MessageId.floor(1_700_000_000_000L);
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String NET = TestAddresses.network();

  private static final String NODE_YAML =
      """
      id: eu-%2$d
      listen: %1$s1%2$d:7400
      admin: {listen: "%1$s1%2$d:7480"}
      cql: {listen: "%1$s1%2$d:9142", share: measure}
      cluster:
        discovery: static
        listen: %1$s1%2$d:7500
        members: %1$s11:7500
      database:
        contact-points: %1$s3:9042
        keyspace: chat
        create-replication: eu=1
        format: 1
        request-timeout: 30s
      """;

  @TempDir private static Path directory;
  private static final List<AutoCloseable> started = new ArrayList<>();
  private static final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
  private static final AtomicLong numbers = new AtomicLong(1_000);
  private static volatile boolean calling = true;
  private static EmbeddedCassandra database;
  private static SlowAnswerProxy proxy;
  private static Node first;
  private static Node second;

  @BeforeAll
  static void start() throws Exception {
    List<CassandraMember> members =
        List.of(
            new CassandraMember("far", NET + 1, "eu", "r1"),
            new CassandraMember("near", NET + 2, "eu", "r1"));
    DatabaseTuning tuning = DatabaseTuning.DEFAULT.disposable(384);
    database =
        closeLater(EmbeddedCassandra.start(new DatabaseSpec("advice", members, directory, tuning)));
    // The driver keeps using its contact point for that member, and finds the other by itself.
    proxy =
        closeLater(
            new SlowAnswerProxy(
                new InetSocketAddress(NET + 3, 9042), members.getFirst().contactPoint()));
    first = closeLater(node(1));
    second = closeLater(node(2));
    await()
        .atMost(PATIENCE)
        .until(() -> first.core().table().filter(t -> t.members().size() == 2).isPresent());
    WeirClient client = closeLater(WeirClient.connect(client().withName("scraper")));
    deleteAllButTheOldest(client.channel(EMPTIED));
    client.channel(SCRAPED).append(FIRST, 7, "old");
    assertThat(advice().get("advice")).isEmpty();

    proxy.delay(Duration.ofMillis(80));
    repeat(() -> {
      client.channel(EMPTIED).latest(50);
      for (int i = 0; i < 20; i++) {
        client.channel(numbers.incrementAndGet()).latest(1);
      }
      return null;
    });
    for (int i = 0; i < 8; i++) {
      repeat(() -> {
        Slice cursor = Slice.before(new MessageId(FIRST.value() + numbers.incrementAndGet()));
        return client.channel(SCRAPED).page(cursor, 1);
      });
      OneNodeClient naive = closeLater(new OneNodeClient(first.address(), HOSTILE));
      repeat(() -> {
        naive.read(numbers.incrementAndGet());
        return null;
      });
    }
  }

  private static ClientConfig client() {
    return ClientConfig.of(first.address().toString()).withTimeout(Duration.ofSeconds(30));
  }

  private static Node node(int number) {
    ConfigFile yaml = new ConfigFile("node.yaml", NODE_YAML.formatted(NET, number));
    return Node.start(NodeConfig.read(Optional.of(yaml), Map.of(), Map.of()));
  }

  private static void deleteAllButTheOldest(Channel channel) {
    channel.append(FIRST, 7, "the oldest");
    LongStream.rangeClosed(1, DELETED)
        .mapToObj(i -> new MessageId(FIRST.value() + i))
        .gather(Gatherers.windowFixed(100))
        .forEach(ids -> {
          channel.appendAll(ids.stream().map(id -> Message.created(id, 7, Body.of("x"))).toList());
          channel.deleteAll(ids);
        });
  }

  private static void repeat(Callable<?> call) {
    var _ =
        callers.submit(() -> {
          while (calling) {
            try {
              call.call();
            } catch (WeirException _) {
              // A busy machine may shed a read.
            }
          }
          return null;
        });
  }

  private static <T extends AutoCloseable> T closeLater(T part) {
    started.addFirst(part);
    return part;
  }

  @AfterAll
  static void stop() throws Exception {
    calling = false;
    callers.close();
    for (AutoCloseable part : started) {
      part.close();
    }
  }

  /** Asks the node that the naive caller does not use, so that findings must travel. */
  private static String weir(String... arguments) {
    var weir = new CommandsInProcess(Map.of("WEIR_ADMIN", second.adminAddress().toString()));
    assertThat(weir.run(arguments)).as(weir.err()).isZero();
    return weir.out();
  }

  private static JsonNode advice() {
    return JsonMapper.shared().readTree(weir("advise", "-o", "json"));
  }

  /** Waits for a rule's only finding, and runs its command if that is Weir's. */
  private static JsonNode found(String rule) {
    List<JsonNode> findings =
        await()
            .atMost(PATIENCE)
            .pollInterval(Duration.ofMillis(500))
            .until(
                () ->
                    advice()
                        .get("advice")
                        .valueStream()
                        .filter(each -> each.get("rule").asString().equals(rule))
                        .toList(),
                all -> !all.isEmpty());
    assertThat(findings).hasSize(1);
    String command = findings.getFirst().get("command").asString();
    if (command.startsWith("weir ")) {
      weir(command.substring("weir ".length()).split(" "));
    }
    return findings.getFirst();
  }

  private static CqlSession driver(InetSocketAddress contact) {
    return TestSessions.at(contact).build();
  }

  @Test
  @Order(1)
  void scraper_isNamedWithItsChannel() {
    JsonNode advice = found("scattered-cursors");
    assertThat(advice.get("subject").asString()).isEqualTo("" + SCRAPED);
    assertThat(advice.get("evidence").asString()).contains("from scraper at 127.", "(100 %)");
  }

  @Test
  @Order(2)
  void deletions_comeWithTheTokenThatCassandraComputes() {
    JsonNode advice = found("tombstone-scan");
    try (CqlSession session = driver(database.contactPoints().getLast())) {
      Row index = session.execute("SELECT * FROM chat.channel_buckets WHERE channel_id = 43").one();
      long token =
          session
              .execute(
                  "SELECT token(channel_id, bucket) FROM chat.messages"
                      + " WHERE channel_id = 43 AND bucket = ?",
                  index.getInt("bucket"))
              .one()
              .getLong(0);
      assertThat(advice.get("command").asString())
          .isEqualTo(
              "nodetool flush chat messages && nodetool compact -st %d -et %d chat messages",
              token - 1, token);
    }
    assertThat(advice.get("subject").asString()).isEqualTo("" + EMPTIED);
    assertThat(advice.get("evidence").asString())
        .contains("up to 1,500 tombstones", "Replicas in eu: " + NET);
  }

  @Test
  @Order(3)
  void databaseNodeBehindTheSlowLink_isNamed() {
    assertThat(found("slow-database-node").get("subject").asString()).isEqualTo(NET + "3:9042");
  }

  @Test
  @Order(4)
  void callerWithoutTheTable_isNamed_andItsNameStaysText() {
    assertThat(found("callers-bypass-owners").get("evidence").asString())
        .startsWith("eu-1 forwards requests of " + ESCAPED)
        .doesNotContain("scraper");
    assertThat(weir("advise")).contains(ESCAPED).doesNotContain("\u001b");
  }

  @Test
  @Order(5)
  void readsThatNeverOverlap_saveNothing() throws Exception {
    proxy.delay(Duration.ZERO);
    for (int i = 0; i < 20; i++) {
      OneNodeClient more = closeLater(new OneNodeClient(first.address(), "more"));
      repeat(() -> {
        more.read(numbers.incrementAndGet());
        return null;
      });
    }
    assertThat(found("no-savings").get("cause").asString()).startsWith("Weir saves nothing");
  }

  @Test
  @Order(6)
  void cqlReadsThatNeverOverlap_wouldSaveNothing() throws Exception {
    calling = false;
    var endpoint = first.cqlAddress().orElseThrow();
    try (CqlSession session = driver(new InetSocketAddress(endpoint.host(), endpoint.port()))) {
      PreparedStatement select =
          session.prepare("SELECT name FROM chat.channel_names WHERE channel_id = ?");
      // The finding ends with its load, and a surge could be throttled, which hides it.
      AtomicBoolean reading = new AtomicBoolean(true);
      Runnable read =
          () -> {
            while (reading.get()) {
              session.execute(select.bind(numbers.incrementAndGet()));
            }
          };
      var readers = Stream.generate(() -> callers.submit(read)).limit(8).toList();
      try {
        assertThat(found("cql-no-savings").get("cause").asString()).contains("would save nothing");
      } finally {
        reading.set(false);
      }
      for (var reader : readers) {
        reader.get();
      }
    }
  }
}

package dev.weir.drivers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.protocol.internal.ProtocolConstants;
import com.datastax.oss.protocol.internal.request.Batch;
import com.datastax.oss.protocol.internal.request.Execute;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.query.QueryOptions;
import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.checker.Verdict;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.Freezes;
import dev.weir.chaos.cluster.network.LinkConditions;
import dev.weir.chaos.cluster.network.VirtualNetwork;
import dev.weir.node.TestScale;
import dev.weir.node.TestTimings;
import dev.weir.node.embedded.CassandraInstallation;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three database members in three racks, each on a virtual host, count what they coordinate. Two
 * lone nodes stand in front of them: one in the second member's rack, and one without a rack. A
 * driver thus has no other node to turn to when the second member fails.
 */
@Tag("drivers")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Isolated("compares the latencies of its members")
class ThreeRacksIT {

  private static final int KEYS = TestScale.pick(200, 600);
  private static final String SELECT = "SELECT c FROM t WHERE k = ?";
  private static final String INSERT = "INSERT INTO t (c, k) VALUES (0, ?)";
  private static final String IN_RACK = "in_rack";
  private static final String NO_RACK = "no_rack";
  private static final int VICTIM_HOST = 2;
  private static final String VICTIM = "db-" + VICTIM_HOST;

  /** On a busy machine, heavy load can get a member ejected, which changes the routes. */
  private static final int AFTER_ROUTING = Order.DEFAULT + 1;

  /** Long enough for the members to declare one another dead. */
  private static final Duration OUTAGE = Duration.ofSeconds(16);

  private static final List<CassandraMember> MEMBERS = new ArrayList<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path directory;

  private static VirtualNetwork network;
  private static Testbed testbed;
  private static NodeAddress inRack;
  private static NodeAddress noRack;

  /** The ways to name a partition. */
  enum Form {
    PREPARED_READ,
    PREPARED_WRITE,
    SIMPLE_WITH_VALUE,
    SIMPLE_WITH_LITERAL,
    BATCH
  }

  /** What happens to the second member. */
  enum Fault {
    SLOWED,
    FROZEN,
    CUT_FROM_PEERS,
    KILLED
  }

  @BeforeAll
  static void start() throws IOException {
    network = VirtualNetwork.create(3, 0, System::nanoTime);
    for (int host = 1; host <= 3; host++) {
      MEMBERS.add(
          new CassandraMember("db-" + host, network.address(host), "eu", "r" + host)
              .in(network.namespace(host)));
    }
    DatabaseTuning tuning =
        DatabaseTuning.DEFAULT
            .withYaml("write_request_timeout", "9s")
            .withYaml("phi_convict_threshold", "5")
            .withYaml("commitlog_sync", "periodic")
            .withYaml("commitlog_sync_period", "10s")
            .withYaml("concurrent_counter_writes", "32");
    testbed =
        Testbed.start(
            CassandraInstallation.located(), new DatabaseSpec("racks", MEMBERS, directory, tuning));
    createTables();
    List<String> jvm = ClusterTuning.SMALL.nodeJvm();
    inRack = testbed.startProcess(jvm, Map.of("rack", "r" + VICTIM_HOST));
    noRack =
        testbed.startProcess(
            jvm, Map.of("database.contact-points", Testbed.advertised(MEMBERS.get(1)).toString()));
  }

  private static void createTables() throws IOException {
    String keyspace =
        "CREATE KEYSPACE %s WITH replication = {'class': 'NetworkTopologyStrategy', 'eu': %d}";
    String table = "CREATE TABLE %s.t (k int, c int, stamp timeuuid, PRIMARY KEY (k, c))";
    try (var first = direct(0)) {
      for (String cql :
          List.of(
              keyspace.formatted("single", 1),
              keyspace.formatted("chat", 3),
              table.formatted("single"),
              table.formatted("chat"),
              HotPartitionLoad.TABLE,
              SteadyApplication.COUNTERS,
              SteadyApplication.TABLE.formatted(IN_RACK),
              SteadyApplication.TABLE.formatted(NO_RACK))) {
        first.result(new Query(cql));
      }
    }
    testbed.database().awaitSchemaAgreement();
    for (String name : List.of(IN_RACK, NO_RACK)) {
      for (int key = 0; key < SteadyApplication.KEYS; key++) {
        var insert =
            SimpleStatement.newInstance("INSERT INTO chat.%s (k) VALUES (?)".formatted(name), key);
        testbed
            .database()
            .session()
            .execute(insert.setConsistencyLevel(DefaultConsistencyLevel.ALL));
      }
    }
  }

  @AfterAll
  static void stop() {
    try (var _ = network;
        var _ = testbed) {
      // Closes what has started.
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 3})
  void statements_goToTheirOnlyReplica(int version) throws IOException {
    List<List<Integer>> keys = keysByOwner();
    Map<Form, Long> atReplica = new EnumMap<>(Form.class);
    try (var driver = new RawConnection(inRack, version)) {
      for (Form form : Form.values()) {
        for (int owner = 0; owner < MEMBERS.size(); owner++) {
          atReplica.merge(
              form, send(driver, "single", form, keys.get(owner)).get(owner), Long::sum);
        }
      }
    }
    System.out.printf("version %d, at the replica, of %d: %s%n", version, KEYS, atReplica);
    assertThat(atReplica.values()).allMatch(count -> count >= KEYS * 0.99);
  }

  @Test
  void statements_stayInTheRack() throws IOException {
    Map<Form, List<Long>> counts = new EnumMap<>(Form.class);
    try (var driver = new RawConnection(inRack)) {
      for (Form form : Form.values()) {
        counts.put(form, send(driver, "chat", form, IntStream.range(0, KEYS).boxed().toList()));
      }
    }
    System.out.printf("by rack, of %d: %s%n", KEYS, counts);
    assertThat(counts.values()).allMatch(byRack -> byRack.get(1) >= KEYS * 0.99);
  }

  /** The coordinator evaluates now(), whose lower half names its process. */
  @Test
  void lightweightTransactions_keepOneCoordinatorPerPartition() throws IOException {
    int partitions = 12;
    int row = 0;
    for (NodeAddress endpoint : List.of(inRack, noRack)) {
      try (var driver = new RawConnection(endpoint)) {
        byte[] id =
            driver.prepare("INSERT INTO chat.t (k, c, stamp) VALUES (?, ?, now()) IF NOT EXISTS");
        for (int i = 0; i < 5 * partitions; i++) {
          driver.result(new Execute(id, RawConnection.bind(-1 - i % partitions, row++)));
        }
      }
    }
    List<Set<Long>> coordinators =
        IntStream.range(-partitions, 0)
            .mapToObj(key ->
                SimpleStatement.newInstance("SELECT stamp FROM chat.t WHERE k = ?", key)
                    .setConsistencyLevel(DefaultConsistencyLevel.ALL))
            .map(select ->
                Set.copyOf(
                    testbed
                        .database()
                        .session()
                        .execute(select)
                        .map(each -> each.getUuid(0).getLeastSignificantBits())
                        .all()))
            .toList();

    System.out.println(
        "coordinators of each partition's LWTs: " + coordinators.stream().map(Set::size).toList());
    assertThat(coordinators).allMatch(each -> each.size() == 1);
    assertThat(Set.copyOf(coordinators)).hasSameSizeAs(MEMBERS);
  }

  @Test
  @Order(AFTER_ROUTING)
  void thousandDrivers_useFewConnectionsToEachMember() throws IOException {
    try (var first = new ConnectionCensus(direct(0));
        var second = new ConnectionCensus(direct(1));
        var third = new ConnectionCensus(direct(2));
        Crowd crowd = new Crowd()) {
      crowd.connect(1_000, () -> new RawConnection(noRack));
      crowd.each(
          (key, driver) -> driver.result(new Query("SELECT c FROM chat.t WHERE k = " + key)));

      for (ConnectionCensus census : List.of(first, second, third)) {
        System.out.println("1,000 drivers: " + census);
        assertThat(census.peak()).isBetween(1, 32);
      }
    }
  }

  /** A read level and the weakest write level that overlaps with it on three replicas. */
  enum Levels {
    ONE(DefaultConsistencyLevel.ONE, DefaultConsistencyLevel.ALL),
    LOCAL_QUORUM(DefaultConsistencyLevel.LOCAL_QUORUM, DefaultConsistencyLevel.LOCAL_QUORUM),
    ALL(DefaultConsistencyLevel.ALL, DefaultConsistencyLevel.ONE);

    private final DefaultConsistencyLevel read;
    private final DefaultConsistencyLevel write;

    Levels(DefaultConsistencyLevel read, DefaultConsistencyLevel write) {
      this.read = read;
      this.write = write;
    }

    /** At ONE, the database itself can show an unfinished write and then hide it again. */
    boolean promises(Invariant invariant) {
      return this != ONE
          || (invariant != Invariant.MONOTONIC_READS && invariant != Invariant.STRONG_ORDER);
    }
  }

  /** The writers go past Weir. {@link RulesUnderLoadIT} shows that the checker finds a miss. */
  @ParameterizedTest
  @EnumSource
  @Order(AFTER_ROUTING)
  void coalescedReads_missNoAcknowledgedWrite(Levels levels) {
    boolean isLarge = TestScale.isFull() && levels == Levels.LOCAL_QUORUM;
    int reads = isLarge ? 1_000_000 : 5_000;
    double joinedBefore = testbed.metric("weir_cql_reads_joined_total");
    Verdict verdict;
    try (CqlSession readers =
        ReplicatedRegion.session(noRack)
            .withConfigLoader(ReplicatedRegion.withLongTimeouts(3).build())
            .build()) {
      verdict =
          HotPartitionLoad.check(
              new HotPartitionLoad.Client(readers, levels.read),
              new HotPartitionLoad.Client(testbed.database().session(), levels.write),
              reads,
              isLarge ? 2_000 : 128);
    }

    assertThat(verdict.violations())
        .filteredOn(violation -> levels.promises(violation.invariant()))
        .isEmpty();
    assertThat(verdict.countsOf(Invariant.STALE_STRONG).judged()).isEqualTo(reads);
    assertThat(verdict.seen().edits()).as("edits that readers saw").isGreaterThan(reads / 100);
    assertThat(testbed.metric("weir_cql_reads_joined_total") - joinedBefore)
        .isGreaterThan(reads / 2.0);
  }

  @ParameterizedTest
  @EnumSource
  @Order(Integer.MAX_VALUE)
  void sickMember_failsNoRead_doublesNoCounter_andIsReadmitted(Fault fault) throws Exception {
    System.out.println(fault);
    SoftAssertions softly = new SoftAssertions();
    try (var near = new SteadyApplication(inRack, IN_RACK);
        var spread = new SteadyApplication(noRack, NO_RACK)) {
      awaitShares("at the start", ThreeRacksIT::isFullShare);
      try (var _ = inject(fault)) {
        if (fault == Fault.SLOWED) {
          awaitShares("left", (own, any) -> own < 0.1 && any < 0.1);
        } else {
          // A killed member stays away for its start too.
          Eventually.sleep(fault == Fault.KILLED ? OUTAGE.dividedBy(4) : OUTAGE, System::nanoTime);
        }
      }
      try {
        awaitShares("back", ThreeRacksIT::isFullShare);
      } finally {
        near.check(testbed.database().session(), softly);
        spread.check(testbed.database().session(), softly);
      }
    }
    softly.assertAll();
  }

  /** Returns the fault's repair. */
  private static AutoCloseable inject(Fault fault) {
    return switch (fault) {
      case SLOWED -> {
        network.set(
            VICTIM_HOST,
            VirtualNetwork.HUB,
            LinkConditions.PERFECT.withLatency(Duration.ofMillis(200), Duration.ZERO));
        yield network::heal;
      }
      case FROZEN -> Freezes.of(testbed.cassandra().pid(VICTIM), directory);
      case CUT_FROM_PEERS -> {
        network.split(List.of(VICTIM_HOST), List.of(1, 3));
        yield network::heal;
      }
      case KILLED -> {
        testbed.cassandra().kill(VICTIM);
        yield () -> testbed.cassandra().restart(VICTIM);
      }
    };
  }

  /** A sample has about 100 reads, so a third varies by 0.05. */
  private static boolean isFullShare(double ofOwnRack, double ofAnyRack) {
    return ofOwnRack >= 0.95 && ofAnyRack >= 0.28;
  }

  /** Waits for the second member's part of one second's reads. */
  private static void awaitShares(String title, BiPredicate<Double, Double> wanted) {
    long started = System.nanoTime();
    await(title)
        .atMost(TestTimings.limit(Duration.ofSeconds(30)))
        .untilAsserted(() -> {
          List<Long> own = coordinated("chat", IN_RACK);
          List<Long> any = coordinated("chat", NO_RACK);
          Eventually.sleep(Duration.ofSeconds(1), System::nanoTime);
          own = since(own, "chat", IN_RACK);
          any = since(any, "chat", NO_RACK);
          String shares = "reads by member %s with a rack, %s without".formatted(own, any);
          assertThat(wanted.test(share(own), share(any))).as(shares).isTrue();
          System.out.printf(
              "  %s after %.1f s: %s%n", title, (System.nanoTime() - started) / 1e9, shares);
        });
  }

  private static double share(List<Long> counts) {
    return counts.get(1) / counts.stream().mapToDouble(count -> count).sum();
  }

  /** Sends a statement for each key, and returns how many each member coordinated. */
  private static List<Long> send(
      RawConnection driver, String keyspace, Form form, List<Integer> keys) throws IOException {
    driver.result(new Query("USE " + keyspace));
    byte[] select = driver.prepare(SELECT);
    byte[] insert = driver.prepare(INSERT);
    QueryOptions usual = QueryOptions.DEFAULT;
    List<Long> before = coordinated(keyspace, "t");
    for (int key : keys) {
      driver.result(
          switch (form) {
            case PREPARED_READ -> new Execute(select, RawConnection.bind(key));
            case PREPARED_WRITE -> new Execute(insert, RawConnection.bind(key));
            case SIMPLE_WITH_VALUE -> new Query(INSERT, RawConnection.bind(key));
            case SIMPLE_WITH_LITERAL -> new Query(SELECT.replace("?", "" + key));
            case BATCH ->
                new Batch(
                    ProtocolConstants.BatchType.UNLOGGED,
                    List.of(insert, insert),
                    List.of(RawConnection.cells(key), RawConnection.cells((key + 1) % KEYS)),
                    usual.consistency,
                    usual.serialConsistency,
                    usual.defaultTimestamp,
                    null,
                    usual.nowInSeconds);
          });
    }
    List<Long> counts = since(before, keyspace, "t");
    assertThat(counts.stream().mapToDouble(count -> count).sum())
        .as("%s counts once", form)
        .isBetween(1.0 * keys.size(), 1.02 * keys.size());
    return counts;
  }

  /** Asks the database for the tokens of the keys and of the members. */
  private static List<List<Integer>> keysByOwner() throws IOException {
    TreeMap<Long, List<Integer>> ring = new TreeMap<>();
    List<List<Integer>> keys = new ArrayList<>();
    for (int member = 0; member < MEMBERS.size(); member++) {
      try (var direct = direct(member)) {
        ByteBuffer token = cell(direct, "SELECT collection_min(tokens) FROM system.local");
        keys.add(new ArrayList<>());
        ring.put(Long.valueOf(UTF_8.decode(token).toString()), keys.getLast());
      }
    }
    CqlSession session = testbed.database().session();
    for (int key = 0; key < KEYS; key++) {
      session.execute("INSERT INTO single.t (k, c) VALUES (?, 0)", key);
    }
    for (Row row : session.execute("SELECT token(k), k FROM single.t")) {
      Objects.requireNonNullElse(ring.ceilingEntry(row.getLong(0)), ring.firstEntry())
          .getValue()
          .add(row.getInt(1));
    }
    return keys;
  }

  private static List<Long> since(List<Long> before, String keyspace, String table)
      throws IOException {
    List<Long> after = coordinated(keyspace, table);
    return IntStream.range(0, MEMBERS.size())
        .mapToObj(member -> after.get(member) - before.get(member))
        .toList();
  }

  /** Returns each member's count of the table's reads and writes that it has coordinated. */
  private static List<Long> coordinated(String keyspace, String table) throws IOException {
    String select =
        "SELECT count FROM system_views.coordinator_%s_latency WHERE keyspace_name = '%s' AND"
            + " table_name = '%s'";
    List<Long> counts = new ArrayList<>();
    for (int member = 0; member < MEMBERS.size(); member++) {
      try (var direct = direct(member)) {
        counts.add(
            cell(direct, select.formatted("read", keyspace, table)).getLong()
                + cell(direct, select.formatted("write", keyspace, table)).getLong());
      }
    }
    return counts;
  }

  private static ByteBuffer cell(RawConnection connection, String cql) throws IOException {
    return RawConnection.rows(connection.result(new Query(cql))).getFirst().getFirst();
  }

  private static RawConnection direct(int member) throws IOException {
    return new RawConnection(Testbed.advertised(MEMBERS.get(member)));
  }
}

package dev.weir.node.proxy.config;

import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;
import dev.weir.node.proxy.rules.CoalescingMode;
import dev.weir.node.proxy.rules.MatchedRules;
import dev.weir.node.proxy.rules.ProtectionMode;
import dev.weir.node.proxy.statements.CqlTokenizer;
import dev.weir.node.proxy.statements.Statement;
import dev.weir.topology.NodeAddress;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The settings of the CQL endpoint.
 *
 * @param tables the tables whose statements may coalesce, each as {@code keyspace.table}; empty for
 *     all
 * @param bufferBytes applies separately to requests, arriving answers and unread answers
 */
public record CqlConfig(
    NodeAddress listen,
    Optional<NodeAddress> advertise,
    CoalescingMode coalescing,
    boolean coalescesWrites,
    ProtectionMode protect,
    Failover failover,
    Set<String> tables,
    ConnectionLimits connections,
    int inFlight,
    int requestBytes,
    long bufferBytes,
    long preparedBytes,
    Duration requestTimeout,
    boolean alwaysVersion5,
    boolean lendsCertificateRole) {
  private static final int MEBIBYTE = 1 << 20;
  private static final int HEAP_PARTS = 8;
  private static final Pattern TABLE = Pattern.compile("(\\w+|\"\\w+\")\\.(\\w+|\"\\w+\")");

  /** Which statements another region may serve. */
  public enum Failover {
    OFF,
    SAFE,
    REGION,
    AUTO;

    /** Whether the region's nodes decide together where {@code LOCAL_*} statements run. */
    public boolean movesLocalLevels() {
      return this == REGION || this == AUTO;
    }
  }

  public static final ConfigSection KEYS = new ConfigSection("CQL endpoint");
  public static final ConfigKey<Optional<NodeAddress>> LISTEN =
      KEYS.optionalAddress("cql.listen")
          .help(
              "The address for CQL drivers, such as 127.0.0.1:9142. If empty, only a proxy has a"
                  + " CQL endpoint. Beyond loopback it needs TLS or cql.plaintext.");
  public static final ConfigKey<Optional<NodeAddress>> ADVERTISE =
      KEYS.optionalAddress("cql.advertise")
          .help(
              "The address that drivers connect to. If empty, cql.listen, with the host of"
                  + " advertise in place of a wildcard.");
  private static final ConfigKey<CoalescingMode> COALESCING =
      KEYS.oneOf("cql.share", CoalescingMode.ON)
          .help(
              "Whether identical reads coalesce into one query. With measure, every read goes to"
                  + " the database, and the node counts those that would have coalesced. A"
                  + " --share rule overrides it. Use measure to estimate the gain first.");
  private static final ConfigKey<Boolean> COALESCES_WRITES =
      KEYS.flag("cql.share-writes", true)
          .help(
              "Whether cql.share also covers the writes that wait for a hot partition, which then"
                  + " leave in batches. Set it to false if an audit log must show each write as its"
                  + " application sent it.");

  private static final ConfigKey<ProtectionMode> PROTECT =
      KEYS.oneOf("cql.protect", ProtectionMode.ON)
          .help(
              "Whether statements pass admission control, which throttles hot partitions. With"
                  + " measure, none waits there, and the node counts those that would. Use"
                  + " measure to see first what would be throttled. A --protect rule lowers it"
                  + " without a restart.");
  public static final ConfigKey<Failover> FAILOVER =
      KEYS.oneOf("cql.failover", Failover.SAFE)
          .help(
              "Which statements another region may serve. With safe, those whose consistency"
                  + " level means the same everywhere. With auto and region, also LOCAL_ONE and"
                  + " LOCAL_QUORUM. A node that cannot be sure of an answer marks it with auto,"
                  + " and fails it with region. All of a region's endpoints need the same value."
                  + " Set auto if statements at LOCAL_* levels must survive the loss of the local"
                  + " database.");
  private static final ConfigKey<Set<String>> TABLES =
      KEYS.parsed(
              "cql.tables",
              "",
              "KEYSPACE.TABLE, KEYSPACE.TABLE, …, or nothing",
              CqlConfig::parseTables)
          .help(
              "The tables whose statements may coalesce without a --share rule. If empty, all"
                  + " tables. Other tables stay accessible. Set it to introduce coalescing table"
                  + " by table.");
  private static final ConfigKey<Optional<Integer>> CONNECTIONS =
      KEYS.optionalNumber("cql.connections", 1, 1_000_000, "connections")
          .help(
              "The most connections of drivers; peers have further ones. If empty, half of the"
                  + " process's file limit, as far as a quarter of the heap holds them. If the node"
                  + " refuses drivers, raise the lower of those two.");
  private static final ConfigKey<Optional<Integer>> DATABASE_CONNECTIONS =
      KEYS.optionalNumber("cql.database-connections", 1, 1_000_000, "connections")
          .help(
              "The most pooled database connections. If empty, eight for each ScyllaDB shard or 64"
                  + " for each Cassandra node, and at least 8,192, within a quarter of the file"
                  + " limit and of the heap. At this limit, the first connection of a login and"
                  + " keyspace to a database node displaces one to a further shard. Raise it if the"
                  + " log warns that all pooled connections are open.");
  private static final ConfigKey<Integer> IN_FLIGHT =
      KEYS.number("cql.in-flight", 4_096, 1, 16_384, "requests")
          .help(
              "The most requests of one connection that run or wait for a coalesced query. At"
                  + " this limit the node stops reading from the connection. Lower it if one"
                  + " driver fills cql.buffer.");
  private static final ConfigKey<Integer> REQUEST_SIZE =
      KEYS.number("cql.request-size", 16, 1, 256, "MiB")
          .help(
              "The largest request, at most half of cql.buffer. Raise it if the node rejects a"
                  + " large batch or value.");
  private static final ConfigKey<Integer> BUFFER =
      KEYS.number("cql.buffer", 256, 1, 2_000, "MiB")
          .help(
              "The memory for unanswered requests, for arriving answers and for unread answers;"
                  + " each at most an eighth of the heap (64 MiB as shipped) and of"
                  + " -XX:MaxDirectMemorySize. Further requests go to another node. Further reads"
                  + " wait until drivers have taken their answers. Raise it, with the heap, if it"
                  + " fills while the database is healthy.");
  private static final ConfigKey<Integer> PREPARED_CACHE =
      KEYS.number("cql.prepared-cache", 16, 1, 2_000, "MiB")
          .help(
              "The memory for the drivers' prepared statements, at most an eighth of the heap. A"
                  + " driver prepares an evicted statement again. Raise it if"
                  + " weir_cql_prepared_evictions_total keeps growing.");
  private static final ConfigKey<Duration> REQUEST_TIMEOUT =
      KEYS.duration("cql.request-timeout", "10s", "1s", "1h")
          .help(
              "How long the node waits for the database's answer. Schema changes and TRUNCATE get"
                  + " at least two minutes, and a statement with USING TIMEOUT gets that time"
                  + " plus 2 s. A connection that ignores a heartbeat for half of this timeout,"
                  + " at most 30 s, is replaced, but still awaits its answers."
                  + " Raise it if the database's own timeouts are longer.");

  private static final ConfigKey<Boolean> ALWAYS_VERSION_5 =
      KEYS.flag("cql.always-protocol-5", false)
          .help(
              "Whether drivers get protocol version 5 also in front of ScyllaDB, or of Cassandra"
                  + " before 4.0. The Java driver 3.11 must then be set to version 4. Set it if a"
                  + " driver is pinned to version 5.");
  private static final ConfigKey<Boolean> LEND_CERTIFICATE_ROLE =
      KEYS.flag("cql.lend-certificate-role", false)
          .help(
              "Whether drivers may act under the role that the database derives from"
                  + " database.tls.certificate. If false, the endpoint refuses drivers in front of"
                  + " such a database.");

  /** Reads the {@link #KEYS}; empty if the endpoint is off. */
  public static Optional<CqlConfig> read(Settings settings) {
    Optional<NodeAddress> listen = settings.get(LISTEN);
    long buffer =

        // Answers lie in direct memory, where Netty can round a buffer up to twice its size.
        Math.min(
            withinHeap(settings.get(BUFFER)), PlatformDependent.maxDirectMemory() / HEAP_PARTS);
    // Every key is read, so that a wrong value is reported even while the endpoint is off.
    CqlConfig config =
        new CqlConfig(
            listen.orElse(new NodeAddress("localhost", 0)),
            settings.get(ADVERTISE),
            settings.get(COALESCING),
            settings.get(COALESCES_WRITES),
            settings.get(PROTECT),
            settings.get(FAILOVER),
            settings.get(TABLES),
            ConnectionLimits.ofThisProcess(
                settings.get(CONNECTIONS), settings.get(DATABASE_CONNECTIONS)),
            settings.get(IN_FLIGHT),
            (int) Math.min((long) settings.get(REQUEST_SIZE) * MEBIBYTE, buffer / 2),
            buffer,
            withinHeap(settings.get(PREPARED_CACHE)),
            settings.get(REQUEST_TIMEOUT),
            settings.get(ALWAYS_VERSION_5),
            settings.get(LEND_CERTIFICATE_ROLE));
    return listen.map(_ -> config);
  }

  private static long withinHeap(int mebibytes) {
    return Math.min((long) mebibytes * MEBIBYTE, Runtime.getRuntime().maxMemory() / HEAP_PARTS);
  }

  public boolean coalesces(String table) {
    return coalescing != CoalescingMode.OFF && (tables.isEmpty() || tables.contains(table));
  }

  private static Set<String> parseTables(String text) {
    Set<String> tables = new HashSet<>();
    for (String table : ConfigSection.split(text, ",")) {
      if (!TABLE.matcher(table).matches()) {
        throw new IllegalArgumentException(table);
      }
      tables.add(Statement.tableOf(CqlTokenizer.tokens(table, table.length()), ""));
    }
    return Set.copyOf(tables);
  }

  /** Returns the protection of a statement with these rules. */
  public ProtectionMode protectionUnder(MatchedRules rules) {
    return protect.weaker(rules.protection());
  }
}

package dev.weir.node.proxy.upstream;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.text.ControlCharacters;
import dev.weir.node.proxy.protocol.BodyReader;
import dev.weir.node.proxy.routing.RemoteKeys;
import dev.weir.node.proxy.routing.Ring;
import dev.weir.node.proxy.schema.SchemaSource;
import dev.weir.topology.Region;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the connection pools to the other regions' CQL endpoints, and knows which keyspaces have
 * replicas there. Thread-safe.
 */
public final class OtherRegions implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(OtherRegions.class);

  /** A driver without warnings is reported for this long after its latest statement. */
  private static final Duration UNWARNED_TIME = Duration.ofMinutes(10);

  private record Unwarned(String caller, long atNanos) {}

  private static final String KEYSPACES =
      "SELECT keyspace_name, replication FROM system_schema.keyspaces";
  private static final Duration KEYSPACES_INTERVAL = Duration.ofSeconds(1);
  private static final Duration KEYS_INTERVAL = Duration.ofSeconds(10);

  /**
   * Whether a keyspace has replicas in another region's data centre. A region whose endpoints use
   * this region's data centre counts as having none.
   */
  public enum Replicas {
    YES,
    NO,
    UNKNOWN
  }

  /**
   * How the node finds the other regions.
   *
   * @param names in failover order
   * @param endpoints those that this node may use, each made by {@link PeerPools#node}; empty if
   *     the region's latest report names none. It is thread-safe and does not block
   * @param token reads the current SASL token of Weir's own login
   * @param isolated whether this node alone has lost the database
   */
  public record Contacts(
      List<Region> names,
      Function<Region, Optional<List<Database.Node>>> endpoints,
      Supplier<Optional<ByteBuffer>> token,
      BooleanSupplier isolated) {
    public static final Contacts NONE =
        new Contacts(List.of(), _ -> Optional.empty(), Optional::empty, () -> false);
  }

  private final Contacts contacts;
  private final BooleanSupplier canFailOver;
  private final Database database;
  private final DatabasePools local;
  private final OwnLogin own;
  private final Map<Region, PeerPools> pools = new LinkedHashMap<>();
  private final Map<Region, List<Database.Node>> endpoints = new ConcurrentHashMap<>();

  /** The pools of the outage journal, so that no lease waits behind its entries. */
  private final Map<Region, PeerPools> journalPools = new LinkedHashMap<>();

  /** The replication by keyspace, read from another region while the local database is cut off. */
  private volatile Map<String, Map<String, String>> keyspaces = Map.of();

  /** The partition keys, read likewise. */
  private volatile Ring keys = Ring.UNKNOWN;

  private volatile long keysDueNanos;
  private volatile Optional<Unwarned> unwarned = Optional.empty();
  private volatile boolean readingKeyspaces;
  private long keyspacesDueNanos;

  /**
   * Opens no connection yet. Close the {@code local} pools first.
   *
   * @param canFailOver whether drivers may use another region while the local database is lost
   * @param loop runs Weir's own statements
   */
  public OtherRegions(
      Contacts contacts,
      BooleanSupplier canFailOver,
      Database database,
      DatabasePools local,
      Optional<UpstreamTls> tls,
      EventLoop loop) {
    this.contacts = contacts;
    this.canFailOver = canFailOver;
    this.database = database;
    this.local = local;
    this.own = new OwnLogin(contacts.token(), local, loop);
    this.keysDueNanos = local.nanos();
    this.keyspacesDueNanos = local.nanos();
    for (Region region : contacts.names()) {
      pools.put(region, new PeerPools(local, Link.REGION, () -> endpointsOf(region), tls));
      journalPools.put(region, new PeerPools(local, Link.REGION, () -> endpointsOf(region), tls));
    }
  }

  /**
   * Updates the other regions' endpoints from the bridge, over which regions exchange their status.
   * While the local database is cut off, it also reads the keyspaces' replication and the partition
   * keys from another region. Call this regularly.
   */
  public synchronized void refresh() {
    if (isEmpty()) {
      return;
    }
    for (Region region : contacts.names()) {
      // When another node starts to report for a region, its first report can lack the endpoints.
      // So only a report of endpoints that are all unusable ends the use of the earlier ones.
      contacts.endpoints().apply(region).ifPresent(usable -> endpoints.put(region, usable));
    }
    own.refresh();
    List<PeerPools> usable = failoverRegions();
    local.setReplaceable(!usable.isEmpty() && !isSilent(usable.getFirst()));
    if (usable.isEmpty() || !local.isCutOff()) {
      keyspaces = Map.of();
    } else if (!readingKeyspaces && local.nanos() - keyspacesDueNanos >= 0) {
      readKeyspaces(usable.getFirst());
    }
  }

  private void readKeyspaces(PeerPools region) {
    readingKeyspaces = true;
    keyspacesDueNanos = local.nanos() + KEYSPACES_INTERVAL.toNanos();
    var _ =
        readKeys(region)
            .thenCompose(_ -> own.query(region, KEYSPACES, List.of()))
            .thenAccept(rows ->
                keyspaces =
                    rows.stream()
                        .collect(
                            Collectors.toMap(
                                row -> StandardCharsets.UTF_8.decode(row.getFirst()).toString(),
                                row -> BodyReader.textMapOf(row.getLast()))))
            .whenComplete((_, _) -> readingKeyspaces = false);
  }

  /** Comes before the keyspaces, because with those a node may start to write there. */
  private CompletionStage<?> readKeys(PeerPools region) {
    if (local.nanos() - keysDueNanos < 0) {
      return CompletableFuture.completedFuture(true);
    }
    return own.query(region, RemoteKeys.QUERY, List.of())
        .thenAccept(rows -> {
          keys = new RemoteKeys(rows);
          keysDueNanos = local.nanos() + KEYS_INTERVAL.toNanos();
        })
        .exceptionally(_ -> null);
  }

  /** The regions that can tell the schema in place of the local database. */
  public List<SchemaSource> schemaSources() {
    return failoverRegions().stream().map(own::schemaOf).toList();
  }

  /** The partition keys that another region has named while the local database was cut off. */
  public Ring keys() {
    return keys;
  }

  /**
   * Notes a driver whose local quorums may fail over, although its protocol version carries neither
   * warnings nor the fallback mark.
   */
  public void onDriverWithoutWarnings(String caller) {
    boolean first = driverWithoutWarnings().isEmpty();
    unwarned = Optional.of(new Unwarned(caller, local.nanos()));
    if (first) {
      log.warn(
          "the driver {} uses CQL protocol version 3, which has no warnings: its reads cannot tell"
              + " a failover, and its local quorums get no fallback; use version 4",
          ControlCharacters.escape(caller));
    }
  }

  /** The latest such driver, if it has sent a statement of late. */
  public Optional<String> driverWithoutWarnings() {
    return unwarned
        .filter(latest -> local.nanos() - latest.atNanos() < UNWARNED_TIME.toNanos())
        .map(Unwarned::caller);
  }

  /** Whether the node has no {@code regions.peers}. */
  public boolean isEmpty() {
    return pools.isEmpty();
  }

  /** Whether the bridge has named an endpoint of this region that the node may still use. */
  public boolean hasEndpoints(Region region) {
    return !endpointsOf(region).isEmpty();
  }

  private List<Database.Node> endpointsOf(Region region) {
    return endpoints.getOrDefault(region, List.of());
  }

  /**
   * The data centres with replicas, as read from another region while the local database is cut
   * off.
   */
  public Set<String> toldDatacenters() {
    return keyspaces.values().stream()
        .filter(OtherRegions::namesDatacenters)
        .flatMap(
            replication -> replication.keySet().stream().filter(key -> holds(replication, key)))
        .collect(Collectors.toSet());
  }

  /** False until the first driver has logged in. */
  public boolean isScylla() {
    return local.isScylla()
        || pools.values().stream()
            .flatMap(region -> region.ifStarted().stream())
            .anyMatch(DatabasePools::isScylla);
  }

  /** UNKNOWN while the keyspace or the region's data centre is unknown. */
  public Replicas replicas(Region region, String keyspace) {
    Map<String, String> replication = replicationOf(keyspace);
    if (replication.isEmpty()) {
      return Replicas.UNKNOWN;
    }
    if (!namesDatacenters(replication)) {
      return Replicas.NO;
    }
    List<Database.Node> known = endpointsOf(region);
    if (known.isEmpty()) {
      return replication.keySet().stream()
              .anyMatch(key -> holds(replication, key) && !key.equals(database.datacenter()))
          ? Replicas.UNKNOWN
          : Replicas.NO;
    }
    return isElsewhere(known) && holds(replication, known.getFirst().datacenter())
        ? Replicas.YES
        : Replicas.NO;
  }

  private Map<String, String> replicationOf(String keyspace) {
    Map<String, String> told = keyspaces.get(keyspace);
    return told == null ? database.ring().replication(keyspace) : told;
  }

  private static boolean namesDatacenters(Map<String, String> replication) {
    return replication.getOrDefault("class", "").endsWith("NetworkTopologyStrategy");
  }

  private static boolean holds(Map<String, String> replication, String datacenter) {
    return !datacenter.equals("class") && !replication.getOrDefault(datacenter, "0").equals("0");
  }

  private boolean isElsewhere(List<Database.Node> known) {
    return !known.isEmpty() && !known.getFirst().datacenter().equals(database.datacenter());
  }

  Optional<PeerPools> poolsOf(Region region) {
    return Optional.ofNullable(pools.get(region)).filter(_ -> hasEndpoints(region));
  }

  /** The regions that may serve a driver's session, in failover order. Silent ones come last. */
  List<PeerPools> failoverRegions() {
    List<PeerPools> answering = new ArrayList<>();
    List<PeerPools> silent = new ArrayList<>();
    pools.forEach((region, way) -> {
      if (canFailOver.getAsBoolean() && isElsewhere(endpointsOf(region))) {
        (isSilent(way) ? silent : answering).add(way);
      }
    });
    answering.addAll(silent);
    return answering;
  }

  private static boolean isSilent(PeerPools region) {
    return region.ifStarted().filter(DatabasePools::isCutOff).isPresent();
  }

  LoginPool ownPool(PeerPools region) {
    return own.poolIn(region);
  }

  /** Runs a statement in a region, as {@link OwnLogin#query} does. */
  public CompletionStage<List<List<ByteBuffer>>> query(
      Region region, String cql, List<ByteBuffer> values) {
    return over(pools, region, way -> own.query(way, cql, values));
  }

  /** Like {@link #query}, over the journal's connections. */
  public CompletionStage<List<List<ByteBuffer>>> queryJournal(
      Region region, String cql, List<ByteBuffer> values) {
    return over(journalPools, region, way -> own.query(way, cql, values));
  }

  /** Runs a write for each row, as {@link OwnLogin#batch} does, over the journal's connections. */
  public CompletionStage<?> writeJournal(Region region, String cql, List<List<ByteBuffer>> rows) {
    return over(journalPools, region, way -> own.batch(way, cql, rows));
  }

  private <T> CompletionStage<T> over(
      Map<Region, PeerPools> ways, Region region, Function<PeerPools, CompletionStage<T>> call) {
    return Optional.ofNullable(ways.get(region))
        .filter(_ -> hasEndpoints(region))
        .map(call)
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new WeirException(
                    ErrorCode.NOT_CONNECTED,
                    "the bridge has named no usable CQL endpoint of region " + region)));
  }

  @Override
  public void close() {
    pools.values().forEach(PeerPools::close);
    journalPools.values().forEach(PeerPools::close);
  }
}

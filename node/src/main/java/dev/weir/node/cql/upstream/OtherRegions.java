package dev.weir.node.cql.upstream;

import com.datastax.oss.protocol.internal.ProtocolConstants.ConsistencyLevel;
import com.datastax.oss.protocol.internal.ProtocolConstants.ResultKind;
import com.datastax.oss.protocol.internal.ProtocolConstants.Version;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.query.QueryOptions;
import com.datastax.oss.protocol.internal.response.result.Rows;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.cql.protocol.BodyReader;
import dev.weir.node.cql.protocol.ForwardFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.statements.Statement;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.requests.Outcome;
import dev.weir.node.foundation.text.ControlCharacters;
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
   * @param endpoints each made by {@link PeerPools#node}. It is thread-safe and does not block
   * @param token reads the current SASL token of Weir's own login
   * @param isolated whether this node alone has lost the database
   */
  public record Contacts(
      List<Region> names,
      Function<Region, List<Database.Node>> endpoints,
      Supplier<Optional<ByteBuffer>> token,
      BooleanSupplier isolated) {
    public static final Contacts NONE =
        new Contacts(List.of(), _ -> List.of(), Optional::empty, () -> false);
  }

  private final Contacts contacts;
  private final BooleanSupplier canFailOver;
  private final Database database;
  private final DatabasePools local;
  private final EventLoop loop;
  private final Map<Region, PeerPools> pools = new LinkedHashMap<>();
  private final Map<Region, List<Database.Node>> endpoints = new ConcurrentHashMap<>();

  /** The pools of Weir's own login, which stay open. */
  private final Map<PeerPools, LoginPool> own = new ConcurrentHashMap<>();

  /** The regions in which a statement of that login has failed since the last refresh. */
  private final Set<PeerPools> passwordSuspect = ConcurrentHashMap.newKeySet();

  /** The replication by keyspace, read from another region while the local database is cut off. */
  private volatile Map<String, Map<String, String>> keyspaces = Map.of();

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
    this.loop = loop;
    this.keyspacesDueNanos = local.nanos();
    for (Region region : contacts.names()) {
      pools.put(region, new PeerPools(local, Link.REGION, () -> endpointsOf(region), tls));
    }
  }

  /**
   * Updates the other regions' endpoints from the bridge, over which regions exchange their status.
   * While the local database is cut off, it also reads the keyspaces' replication from another
   * region. Call this regularly.
   */
  public synchronized void refresh() {
    if (isEmpty()) {
      return;
    }
    for (Region region : contacts.names()) {
      List<Database.Node> latest = contacts.endpoints().apply(region);
      // When another node starts to report for a region, its first report can lack the endpoints.
      if (!latest.isEmpty()) {
        endpoints.put(region, latest);
      }
    }
    pools.values().stream().filter(passwordSuspect::remove).forEach(this::renewOwnPool);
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
        query(region, KEYSPACES, List.of())
            .thenAccept(rows ->
                keyspaces =
                    rows.stream()
                        .collect(
                            Collectors.toMap(
                                row -> StandardCharsets.UTF_8.decode(row.getFirst()).toString(),
                                row -> BodyReader.textMapOf(row.getLast()))))
            .whenComplete((_, _) -> readingKeyspaces = false);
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

  /** Whether the bridge has ever named an endpoint of this region. */
  public boolean hasEndpoints(Region region) {
    return endpoints.containsKey(region);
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
    return own.computeIfAbsent(region, _ -> region.join(ownLogin()));
  }

  private Login ownLogin() {
    return Login.of(Version.V4, contacts.token().get());
  }

  /**
   * Changes to the pool of the current password, which is the same pool unless the password file
   * has changed.
   */
  private void renewOwnPool(PeerPools region) {
    LoginPool old = own.put(region, region.join(ownLogin()));
    if (old != null) {
      region.started().leave(old);
    }
  }

  /**
   * Runs a statement that names its keyspace in a region, with Weir's own login, at LOCAL_QUORUM.
   * It fails with NOT_CONNECTED if it surely has not run, and else with CONNECTION_LOST or
   * UNAVAILABLE.
   *
   * @return all rows, on an event loop. A cell without a value is null
   */
  public CompletionStage<List<List<ByteBuffer>>> query(
      Region region, String cql, List<ByteBuffer> values) {
    return poolsOf(region)
        .map(way -> query(way, cql, values))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new WeirException(
                    ErrorCode.NOT_CONNECTED,
                    "the bridge has named no CQL endpoint of region " + region)));
  }

  private CompletableFuture<List<List<ByteBuffer>>> query(
      PeerPools region, String cql, List<ByteBuffer> values) {
    if (local.isClosed()) {
      return CompletableFuture.failedFuture(Outcomes.failureOfForward(Forward.NOT_RUN));
    }
    var options =
        new QueryOptions(
            ConsistencyLevel.LOCAL_QUORUM,
            values,
            Map.of(),
            false,
            -1,
            null,
            ConsistencyLevel.SERIAL,
            QueryOptions.NO_DEFAULT_TIMESTAMP,
            null,
            QueryOptions.NO_NOW_IN_SECONDS);
    Frame frame =
        ForwardFrames.wrap(
            MessageCodec.encode(Version.V4, new Query(cql, options)),
            ForwardFrames.Caller.NODE,
            Deadline.MAX);
    var request =
        new UpstreamRequest(
            frame, Statement.of(cql, "").kind(), "", Optional.empty(), false, () -> false);
    var answer = new CompletableFuture<Outcome<Frame>>();
    EventLoops.runOn(loop, () -> Forward.toRegion(ownPool(region), request, answer));
    return answer
        .thenApply(OtherRegions::rowsOf)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            passwordSuspect.add(region);
          }
        });
  }

  private static List<List<ByteBuffer>> rowsOf(Outcome<Frame> outcome) {
    Frame answer = outcome.received().orElseThrow(() -> Outcomes.failureOfForward(outcome));
    if (answer.errorCode() != Frame.NONE) {
      throw new WeirException(ErrorCode.UNAVAILABLE, answer.errorText());
    }
    return answer.resultKind() == ResultKind.ROWS
        ? List.copyOf(MessageCodec.decode(answer, Rows.class).getData())
        : List.of();
  }

  @Override
  public void close() {
    pools.values().forEach(PeerPools::close);
  }
}

package dev.weir.node.server.wiring;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.database.NodeDatabase;
import dev.weir.node.database.driver.DatabaseNode;
import dev.weir.node.database.driver.DatabaseTopology;
import dev.weir.node.database.driver.StoreConnection;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.proxy.CqlEndpoint;
import dev.weir.node.proxy.coalesce.SlowdownEstimate;
import dev.weir.node.proxy.discovery.CqlMember;
import dev.weir.node.proxy.routing.DriverRing;
import dev.weir.node.proxy.schema.DriverSources;
import dev.weir.node.proxy.schema.SchemaWatcher;
import dev.weir.node.proxy.upstream.Database;
import dev.weir.node.proxy.upstream.OtherRegions;
import dev.weir.node.proxy.upstream.PeerPools;
import dev.weir.node.region.failover.RemoteRegionConfig;
import dev.weir.node.region.failover.bridge.EndpointReport;
import dev.weir.node.region.failover.bridge.RegionBridge;
import dev.weir.node.region.failover.bridge.RegionDigest;
import dev.weir.node.region.failover.decision.CqlClaimTable;
import dev.weir.node.region.failover.decision.CqlJournalTable;
import dev.weir.node.region.ownership.OwnershipStatus;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.operations.DecisionOperations;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds a node's CQL endpoint, and connects it to the node's core. */
public record CqlEndpointFactory(
    NodeConfig config,
    NodeCore core,
    EventLoops loops,
    MeterRegistry registry,
    Ticker ticker,
    InstantSource wall) {
  private static final Logger log = LoggerFactory.getLogger(CqlEndpointFactory.class);
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|[0:]+:1");

  /** Returns an endpoint that is not listening yet; empty if none is configured. */
  public Optional<CqlEndpoint> create(
      NodeDatabase store, Optional<RegionBridge> bridge, Optional<SlowdownEstimate> slowdown) {
    if (config.cql().isEmpty()) {
      return Optional.empty();
    }
    StoreConnection connection = store.connection();
    Database database = database(store, connection);
    Predicate<EndpointReport> sameCluster = sameCluster();
    return Optional.of(
        create(
            database,
            () -> connection.login().map(StoreConnection.Login::saslToken),
            () -> remote(bridge, sameCluster),
            region -> endpointsOf(region, bridge, sameCluster),
            slowdown));
  }

  /**
   * Returns an endpoint that is not listening yet. The simulator calls this, because it has no
   * driver session and no bridge.
   *
   * @param token the SASL token of the node's own login
   * @param remote the other regions' endpoints, as drivers see them
   * @param endpoints a region's endpoints, as failover reaches them; empty if it reports none
   */
  public CqlEndpoint create(
      Database database,
      Supplier<Optional<ByteBuffer>> token,
      Supplier<List<CqlMember>> remote,
      Function<Region, Optional<List<Database.Node>>> endpoints,
      Optional<SlowdownEstimate> slowdown) {
    var region =
        new CqlEndpoint.RegionView(
            config.identity().node(),
            config.advertise().map(NodeAddress::host),
            core.membership()::isLeaving,
            () -> others(database.datacenter()),
            remote,
            () -> peers(database.datacenter()),
            new OtherRegions.Contacts(
                config.regions().stream().map(RemoteRegionConfig::region).toList(),
                endpoints,
                token,
                core.membership()::isCutOff));
    var instruments =
        new CqlEndpoint.Instruments(registry, core.observers(), slowdown, core.activity());
    return new CqlEndpoint(
        config.cql().orElseThrow(),
        region,
        database,
        core.stages().forStatements(),
        core.security(),
        loops,
        instruments,
        ticker,
        wall);
  }

  /**
   * Connects a started endpoint to the region's decision, by which the nodes agree where {@code
   * LOCAL_*} statements run. The core's next announcement names the endpoint's address.
   */
  public void attach(CqlEndpoint endpoint, NodeAddress address) {
    core.decision().ifPresent(decision -> connect(decision, endpoint));
    core.membership().setCqlEndpoint(address, config.rack().orElse(""), failoverSetting());
  }

  private void connect(DecisionOperations decision, CqlEndpoint endpoint) {
    var claims =
        new CqlClaimTable(
            (cql, values) -> endpoint.regions().query(decision.failoverRegion(), cql, values),
            config.store().connection().keyspace(),
            decision.region());
    decision.lock().connect(claims, journal(decision, endpoint), wall);
  }

  CqlJournalTable journal(DecisionOperations decision, CqlEndpoint endpoint) {
    OtherRegions regions = endpoint.regions();
    return new CqlJournalTable(
        (cql, values) -> regions.queryJournal(decision.failoverRegion(), cql, values),
        (cql, rows) -> regions.writeJournal(decision.failoverRegion(), cql, rows),
        config.store().connection().keyspace(),
        decision.region(),
        core.stages().budget());
  }

  private String failoverSetting() {
    return Metric.labelValue(config.cql().orElseThrow().failover());
  }

  /** Refuses other partitioners, because drivers would compute wrong tokens for range queries. */
  static void requireMurmur3(String partitioner, String consequence) {
    if (!partitioner.endsWith("Murmur3Partitioner")) {
      throw new WeirException(
              ErrorCode.CONFIG_INVALID,
              "the CQL endpoint shows drivers a Murmur3 ring, but the database uses %s; %s"
                  .formatted(partitioner, consequence))
          .withAdvice("Connect your drivers directly to this database.");
    }
  }

  private Database database(NodeDatabase store, StoreConnection connection) {
    String datacenter = connection.localDatacenter();
    Supplier<List<DatabaseNode>> all =
        () -> store.topology().map(DatabaseTopology::nodes).orElse(List.of());
    Supplier<List<DatabaseNode>> nodes =
        config.needsLoopbackDatabase() ? new LoopbackDatabase(all, datacenter) : all;
    var ring = new DriverRing(() -> store.topology().map(DatabaseTopology::session), datacenter);
    var sources =
        new DriverSources(() -> store.topology().map(DatabaseTopology::session), datacenter);
    config.rack().ifPresent(own -> checkRack(own, datacenter, nodes.get()));
    return new Database(
        datacenter,
        () -> databaseNodes(nodes.get()),
        connection.tls().map(tls -> tls::engine),
        connection.tls().flatMap(tls -> tls.tls().expiry()).isPresent(),
        core.stages().budget(),
        ring,
        config.rack(),
        () -> store.topology().map(DatabaseTopology::known),
        new SchemaWatcher(sources, ticker, Thread::startVirtualThread));
  }

  private static void checkRack(String rack, String datacenter, List<DatabaseNode> nodes) {
    List<String> racks =
        nodes.stream()
            .filter(node -> node.datacenter().equals(datacenter))
            .map(DatabaseNode::rack)
            .distinct()
            .sorted()
            .toList();
    if (!nodes.isEmpty() && !racks.contains(rack)) {
      log.warn(
          "data centre '{}' has no database node in the rack '{}', so the CQL endpoint uses all"
              + " racks; set rack to one of {}",
          datacenter,
          rack,
          racks);
    }
  }

  private static List<Database.Node> databaseNodes(List<DatabaseNode> nodes) {
    return nodes.stream()
        .map(node ->
            new Database.Node(
                node.hostId(), node.address(), node.datacenter(), node.rack(), node.up()))
        .toList();
  }

  /**
   * Returns the other members with an endpoint to this node's database. An absent member is left
   * out if a member with another database has taken its address.
   */
  private Stream<OwnershipStatus.MemberStatus> otherEndpoints() {
    List<OwnershipStatus.MemberStatus> members = core.membership().status().members();
    List<Optional<NodeAddress>> taken =
        members.stream()
            .filter(each -> each.present() && each.foreign().isPresent())
            .map(OwnershipStatus.MemberStatus::cql)
            .toList();
    return members.stream()
        .filter(each ->
            each.cql().isPresent() && !each.member().node().equals(config.identity().node()))
        .filter(
            each -> each.foreign().isEmpty() && (each.present() || !taken.contains(each.cql())));
  }

  private List<CqlMember> others(String datacenter) {
    return otherEndpoints().map(each -> member(each, datacenter)).toList();
  }

  /**
   * Returns the peers that can take forwarded requests. It skips those with this node's own
   * address, because nodes on different hosts may all listen on loopback.
   */
  private List<Database.Node> peers(String datacenter) {
    Optional<NodeAddress> own =
        core.ownership()
            .member(config.identity().node())
            .flatMap(OwnershipStatus.MemberStatus::cql);
    return otherEndpoints()
        .filter(each -> !each.cql().equals(own))
        // An owner with another setting would bypass the region's decision.
        .filter(each -> core.decision().isEmpty() || each.failover().equals(failoverSetting()))
        .filter(each -> member(each, datacenter).state() == CqlMember.State.SERVING)
        .map(each ->
            PeerPools.node(
                each.member().node(),
                each.member().address().host(),
                member(each, datacenter).address()))
        .toList();
  }

  private static CqlMember member(OwnershipStatus.MemberStatus status, String datacenter) {
    NodeAddress address = status.cql().orElseThrow();
    CqlMember.State state =
        switch (status.phase()) {
          case SERVING -> status.present() ? CqlMember.State.SERVING : CqlMember.State.ABSENT;
          case DRAINING, RESTARTING -> CqlMember.State.LEAVING;
        };
    return new CqlMember(
        status.member().node().name(),
        datacenter,
        new InetSocketAddress(address.host(), address.port()),
        state,
        status.rack());
  }

  /** Returns a test of another region's endpoint, which logs once that one fails it. */
  private Predicate<EndpointReport> sameCluster() {
    Set<NodeId> logged = ConcurrentHashMap.newKeySet();
    return remote -> {
      Optional<String> served = core.membership().database().clusterDifference(remote.database());
      if (served.isEmpty()) {
        logged.remove(remote.node());
      } else if (logged.size() < RegionDigest.MAX_NODES && logged.add(remote.node())) {
        log.warn(
            "{} of another region serves {}, so this node sends it no statement and lists it to no"
                + " driver",
            remote.node(),
            served.orElseThrow());
      }
      return served.isEmpty();
    };
  }

  private static List<CqlMember> remote(
      Optional<RegionBridge> bridge, Predicate<EndpointReport> wanted) {
    return bridge.map(RegionBridge::remoteEndpoints).orElse(List.of()).stream()
        .filter(wanted)
        .map(each ->
            new CqlMember(
                each.node().name(),
                each.datacenter(),
                each.address(),
                CqlMember.State.SERVING,
                each.rack()))
        .toList();
  }

  private static Optional<List<Database.Node>> endpointsOf(
      Region region, Optional<RegionBridge> bridge, Predicate<EndpointReport> wanted) {
    return bridge.stream()
        .flatMap(some -> some.remoteRegions().all().stream())
        .filter(status -> status.region().equals(region))
        .flatMap(status -> status.digest().stream())
        .filter(digest -> !digest.endpoints().isEmpty())
        .findFirst()
        .map(digest -> endpointsIn(digest, wanted).toList());
  }

  /**
   * Returns a region's endpoints, except those on another host's loopback address, which would lead
   * to this host.
   */
  private static Stream<Database.Node> endpointsIn(
      RegionDigest digest, Predicate<EndpointReport> wanted) {
    Map<NodeId, String> hosts = new HashMap<>();
    digest.nodes().forEach(node -> hosts.put(node.node(), node.address().host()));
    return digest.endpoints().stream()
        .filter(wanted)
        .map(each ->
            PeerPools.node(
                each.node(),
                hosts.getOrDefault(each.node(), each.address().getHostString()),
                each.address(),
                each.datacenter()))
        .filter(node ->
            !node.address().getAddress().isLoopbackAddress()
                || LOOPBACK.matcher(node.address().getHostString()).matches());
  }
}

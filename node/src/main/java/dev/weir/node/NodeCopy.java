package dev.weir.node;

import dev.weir.client.Ground;
import dev.weir.node.admin.AdminServer;
import dev.weir.node.copy.CopyEvent;
import dev.weir.node.copy.CopyHost;
import dev.weir.node.copy.CopyOperations;
import dev.weir.node.copy.CopyPoller;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.cql.CqlEndpoint;
import dev.weir.node.failover.bridge.RegionBridge;
import dev.weir.node.ownership.MemberPhase;
import dev.weir.node.store.CqlStore;
import dev.weir.node.store.PendingStore;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Connects {@code weir copy} to a running node. Only a node with a CQL endpoint takes part. */
final class NodeCopy implements AutoCloseable {

  /** The running parts of the node that a copy uses. */
  record Parts(NodeCore core, DatabaseWait database, Optional<RegionBridge> bridge) {}

  private final String node;
  private final DatabaseWait database;
  private final boolean hasEndpoint;

  /** Empty until the store has opened. */
  private volatile Optional<CopyPoller> poller = Optional.empty();

  NodeCopy(
      NodeConfig config,
      Parts parts,
      Optional<CqlEndpoint> cql,
      MeterRegistry registry,
      Ground ground) {
    this.node = config.identity().node().name();
    this.database = parts.database();
    this.hasEndpoint = cql.isPresent();
    database.whenOpen(store ->
        poller =
            cql.map(endpoint ->
                new CopyPoller(host(config, parts, store, endpoint, ground), store, registry)));
  }

  private static CopyHost host(
      NodeConfig config, Parts parts, CqlStore store, CqlEndpoint endpoint, Ground ground) {
    return new CopyHost(
        config.identity().node().name(),
        config.identity().region().name(),
        config.copy(),
        store.connection(),
        endpoint.mirror(),
        NodeMessageCopy.create(config, parts.core(), store, ground),
        () -> servingDrivers(parts.core()),
        () -> servingElsewhere(parts.bridge()),
        config.cql().orElseThrow().requestTimeout(),
        CopyClock.sleeping(ground.wall(), ground.ticker()::nanos),
        ground.random());
  }

  private static Set<String> servingDrivers(NodeCore core) {
    return core.membership().status().members().stream()
        .filter(each -> each.cql().isPresent() && each.present())
        .filter(each -> each.phase() == MemberPhase.SERVING)
        .map(each -> each.member().node().name())
        .collect(Collectors.toSet());
  }

  private static Set<String> servingElsewhere(Optional<RegionBridge> bridge) {
    return bridge.stream()
        .flatMap(some -> some.remoteEndpoints().stream())
        .map(endpoint -> endpoint.node().name())
        .collect(Collectors.toSet());
  }

  /** Joins an active copy. Call it before the endpoint listens. Blocks. */
  void start() {
    boolean late = poller.isEmpty();
    database.whenOpen(_ -> poller.ifPresent(some -> some.start(late)));
  }

  void serve(AdminServer admin) {
    CopyOperations.refuse(
        admin,
        hasEndpoint
            ? PendingStore.notOpen().getMessage()
            : node + " has no CQL endpoint; ask a node with cql.listen");
    database.whenOpen(_ -> poller.ifPresent(some -> some.serve(admin)));
  }

  List<CopyEvent> takeEvents() {
    return poller.map(CopyPoller::takeEvents).orElse(List.of());
  }

  @Override
  public void close() {
    poller.ifPresent(CopyPoller::close);
  }
}

package dev.weir.node;

import dev.weir.messages.Ticker;
import dev.weir.node.cql.CqlEndpoint;
import dev.weir.node.cql.discovery.CqlMember;
import dev.weir.node.cql.upstream.Database;
import dev.weir.node.eventloops.EventLoops;
import dev.weir.node.ownership.OwnershipStatus;
import dev.weir.node.store.CqlStore;
import dev.weir.node.store.DatabaseNode;
import dev.weir.node.store.StoreConnection;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** Builds a node's CQL endpoint from its store and its view of the region. */
final class CqlEndpointFactory {
  private CqlEndpointFactory() {}

  /** Returns an endpoint that is not listening yet; empty if none is configured. */
  static Optional<CqlEndpoint> create(
      NodeConfig config,
      NodeCore core,
      CqlStore store,
      EventLoops loops,
      MeterRegistry registry,
      Ticker ticker) {
    NodeId self = config.identity().node();
    Membership membership = core.membership();
    var region =
        new CqlEndpoint.RegionView(
            self,
            config.advertise().map(NodeAddress::host),
            membership::isDraining,
            () -> others(membership.status(), self));
    StoreConnection connection = config.store().connection();
    Database database =
        new Database(
            () -> store.nodes().stream().map(node -> databaseNode(node, connection)).toList(),
            connection.tls().map(tls -> tls::engine),
            connection.tls().flatMap(tls -> tls.tls().expiry()).isPresent(),
            core.budget());
    return config
        .cql()
        .map(cql ->
            new CqlEndpoint(cql, region, database, core.security(), loops, registry, ticker));
  }

  private static Database.Node databaseNode(DatabaseNode node, StoreConnection connection) {
    return new Database.Node(
        node.hostId(),
        node.address(),
        node.datacenter().equals(connection.localDatacenter()),
        node.up());
  }

  private static List<CqlMember> others(OwnershipStatus status, NodeId self) {
    return status.members().stream()
        .filter(each -> each.cql().isPresent() && !each.member().node().equals(self))
        .map(CqlEndpointFactory::member)
        .toList();
  }

  private static CqlMember member(OwnershipStatus.MemberStatus status) {
    NodeAddress address = status.cql().orElseThrow();
    CqlMember.State state =
        switch (status.phase()) {
          case SERVING -> status.present() ? CqlMember.State.SERVING : CqlMember.State.ABSENT;
          case DRAINING, RESTARTING -> CqlMember.State.LEAVING;
        };
    return new CqlMember(
        status.member().node(), new InetSocketAddress(address.host(), address.port()), state);
  }
}

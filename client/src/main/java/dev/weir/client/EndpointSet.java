package dev.weir.client;

import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Everywhere that a node may be reached: the configured contacts, which stay until others are
 * configured and come first, and the members of the newest table. So there are at most {@link
 * ClientConfig#MAX_CONTACTS} and {@link RangeTable#MAX_MEMBERS}. Within turns only.
 *
 * <p>One node may be reached at a configured address and at another one of the table: who answers
 * HELLO says its name, and is found by it.
 */
final class EndpointSet {

  private Set<NodeAddress> configured;
  private Set<NodeAddress> members = Set.of();
  private final Optional<NodeId> self;
  private final Function<NodeAddress, Endpoint> make;
  private final Map<NodeAddress, Endpoint> byAddress = new LinkedHashMap<>();
  private final Map<NodeId, Endpoint> byName = new LinkedHashMap<>();

  EndpointSet(
      List<NodeAddress> configured, Optional<NodeId> self, Function<NodeAddress, Endpoint> make) {
    this.configured = new LinkedHashSet<>(configured);
    this.self = self;
    this.make = make;
    configured.forEach(address -> byAddress.computeIfAbsent(address, make));
  }

  /** All, in order of preference. */
  Collection<Endpoint> all() {
    return byAddress.values();
  }

  /** Takes over a table's members, and returns the contacts that are none any more. */
  List<Endpoint> adopt(RangeTable table) {
    members = new LinkedHashSet<>();
    for (Member member : table.members()) {
      if (!self.equals(Optional.of(member.node()))) {
        members.add(member.address());
      }
    }
    return keepWanted();
  }

  /** Others take the place of those configured; returns the contacts that are none any more. */
  List<Endpoint> configure(List<NodeAddress> others) {
    configured = new LinkedHashSet<>(others);
    return keepWanted();
  }

  private List<Endpoint> keepWanted() {
    configured.forEach(address -> byAddress.computeIfAbsent(address, make));
    members.forEach(address -> byAddress.computeIfAbsent(address, make));
    List<Endpoint> gone = new ArrayList<>();
    for (Endpoint endpoint : byAddress.values()) {
      if (!configured.contains(endpoint.address()) && !members.contains(endpoint.address())) {
        gone.add(endpoint);
      }
    }
    gone.forEach(endpoint -> byAddress.remove(endpoint.address()));
    byName.values().removeAll(gone);
    return gone;
  }

  boolean isCurrent(Endpoint endpoint) {
    return byAddress.get(endpoint.address()) == endpoint;
  }

  /** Where to reach a member: preferably where it has answered. */
  Optional<Endpoint> of(Member member) {
    Endpoint welcomed = byName.get(member.node());
    if (welcomed != null && welcomed.ready().isPresent()) {
      return Optional.of(welcomed);
    }
    // A connection there that is ready is one to somebody else, or it would be known by name.
    return Optional.ofNullable(byAddress.get(member.address()))
        .filter(endpoint -> endpoint.ready().isEmpty());
  }

  /** Wherever a member is known to have been, or said to be. */
  Stream<Endpoint> allOf(Member member) {
    return Stream.of(
            Optional.ofNullable(byName.get(member.node())),
            Optional.ofNullable(byAddress.get(member.address())))
        .flatMap(Optional::stream);
  }

  /** Who has this connection; empty if it is of a contact that is none any more. */
  Optional<Endpoint> holding(NodeConnection connection) {
    return Optional.ofNullable(byAddress.get(connection.address()))
        .filter(endpoint -> endpoint.has(connection));
  }

  /** A connection's node said its name. */
  void welcomed(NodeConnection connection, NodeId node) {
    holding(connection)
        .ifPresent(endpoint -> {
          byName.values().remove(endpoint);
          byName.put(node, endpoint);
        });
  }

  /** As {@link #firstHealthy}, of a node that has not failed this request. */
  Optional<NodeConnection> firstUntried(PendingRequest request) {
    for (Endpoint endpoint : all()) {
      if (!request.hasFailedAt(endpoint.address())) {
        Optional<NodeConnection> connection = endpoint.healthy();
        if (connection.isPresent()) {
          return connection;
        }
      }
    }
    return Optional.empty();
  }

  /** The first connection that takes requests, and is not silent; empty if there is none. */
  Optional<NodeConnection> firstHealthy() {
    for (Endpoint endpoint : all()) {
      Optional<NodeConnection> connection = endpoint.healthy();
      if (connection.isPresent()) {
        return connection;
      }
    }
    return Optional.empty();
  }

  /** The first connection that takes requests, silent or not; empty if there is none. */
  Optional<NodeConnection> firstReady() {
    for (Endpoint endpoint : all()) {
      Optional<NodeConnection> connection = endpoint.ready();
      if (connection.isPresent()) {
        return connection;
      }
    }
    return Optional.empty();
  }
}

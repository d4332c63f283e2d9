package dev.weir.client;

import dev.weir.topology.ChannelId;
import dev.weir.topology.Member;
import dev.weir.topology.RangeTable;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Which connection a request takes. Within turns only.
 *
 * <ol>
 *   <li>Its channel's owner; for reads of a hot channel, this client's node of those that it is
 *       spread over.
 *   <li>If the owner fails, its standby, which is told to serve the request itself.
 *   <li>Else the first connection that takes requests, in the order of the contacts: that node asks
 *       the owner. Rather one that has not failed this request before, and a silent one only if
 *       there is no other.
 * </ol>
 *
 * <p>Whoever is missed on the way is dialled.
 */
final class ConnectionSelector {

  /**
   * Where a request goes.
   *
   * @param forwarded to be served there, whoever owns the channel
   */
  record Target(NodeConnection connection, boolean forwarded) {

    /** Sends a request. */
    void take(PendingRequest request) {
      connection.send(request, forwarded);
    }
  }

  private final EndpointSet endpoints;
  private final LatestRangeTable table;
  private final HotChannels hot;
  private final Consumer<Endpoint> dial;

  ConnectionSelector(
      EndpointSet endpoints, LatestRangeTable table, HotChannels hot, Consumer<Endpoint> dial) {
    this.endpoints = endpoints;
    this.table = table;
    this.hot = hot;
    this.dial = dial;
  }

  /** The best way at this moment; empty if no connection takes requests. */
  Optional<Target> wayOf(PendingRequest request) {
    return straight(request)
        .or(() -> any(request).map(connection -> new Target(connection, request.isForwarded())));
  }

  /** The way of a request that is for one node alone; empty if it cannot be sent there now. */
  Optional<Target> wayTo(Member member) {
    Optional<Endpoint> endpoint = endpoints.of(member);
    endpoint.ifPresent(dial);
    return endpoint.flatMap(Endpoint::healthy).map(connection -> new Target(connection, true));
  }

  private Optional<Target> straight(PendingRequest request) {
    Optional<ChannelId> channel = request.routingKey();
    Optional<RangeTable> newest = table.get();
    if (channel.isEmpty() || newest.isEmpty()) {
      return Optional.empty();
    }
    Optional<NodeConnection> reader =
        request.isSpreadable()
            ? hot.readerOf(channel.get(), newest.get()).flatMap(member -> reach(member, request))
            : Optional.empty();
    if (reader.isPresent()) {
      return Optional.of(new Target(reader.get(), false));
    }
    Member owner = newest.get().ownerOf(channel.get());
    Optional<NodeConnection> straight = reach(owner, request);
    if (straight.isPresent()) {
      return Optional.of(new Target(straight.get(), request.isForwarded()));
    }
    return isFailing(owner, request)
        ? newest
            .get()
            .standbyOf(channel.get())
            .flatMap(standby -> reach(standby, request))
            .map(connection -> new Target(connection, true))
        : Optional.empty();
  }

  /** The connection to a member that may well answer this request; dials it if there is none. */
  private Optional<NodeConnection> reach(Member member, PendingRequest request) {
    Optional<Endpoint> endpoint = endpoints.of(member);
    endpoint.ifPresent(dial);
    return endpoint
        .flatMap(Endpoint::healthy)
        .filter(connection -> !request.hasFailedAt(connection.address()));
  }

  private boolean isFailing(Member member, PendingRequest request) {
    return endpoints
        .allOf(member)
        .anyMatch(endpoint -> endpoint.isFailing() || request.hasFailedAt(endpoint.address()));
  }

  private Optional<NodeConnection> any(PendingRequest request) {
    return endpoints.firstUntried(request).or(endpoints::firstHealthy).or(endpoints::firstReady);
  }
}

package dev.weir.client.transport;

import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.client.transport.NodeRouter.Target;
import dev.weir.client.transport.RegionSelector.Reachability;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Routes requests to regions, and retries them when connections fail. The {@link RegionSelector}
 * ranks the regions; a region's {@link NodeRouter} picks the node.
 *
 * <p>Only connection failures, draining nodes and refused id requests cause a retry. Nodes retry
 * other errors themselves, and a second layer of retries would amplify overload. A request at a
 * stalled node is hedged: a second node gets it too, and the first success wins. A request pinned
 * to one node never waits and is never retried.
 *
 * <p>Event loop only, except where noted.
 */
final class RequestRouter {

  /** How long a starting client waits for its local region before it accepts a remote one. */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  /** How often the region states are refreshed during an evacuation or a gradual return. */
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

  private final int maxTries;
  private final boolean failFast;
  private final Timers timers;
  private final RequestDispatcher dispatcher;
  private final List<NodeAddress> contacts;
  private final List<NodeRouter> regions;
  private final RegionSelector selector;
  private final Set<PendingRequest> waiting = new LinkedHashSet<>();
  private boolean headStartOver;
  private boolean refreshScheduled;
  private boolean closed;
  private volatile List<RegionStanding> states;

  RequestRouter(
      List<RegionSettings> settings,
      int maxTries,
      boolean failFast,
      EventLoop loop,
      RandomGenerator random,
      RequestDispatcher dispatcher) {
    this.maxTries = maxTries;
    this.failFast = failFast;
    this.timers = loop.timers();
    this.dispatcher = dispatcher;
    this.contacts = settings.stream().flatMap(each -> each.contacts().stream()).toList();
    this.regions = settings.stream().map(each -> new NodeRouter(each, loop, random, this)).toList();
    this.selector = new RegionSelector(regions.size());
    this.states = currentStates();
  }

  void start() {
    regions.forEach(region -> region.pool().start());
    if (hasRemoteRegions()) {
      timers.after(
          HEAD_START.toNanos(),
          () -> {
            headStartOver = true;
            updateReachability();
          });
    }
  }

  /** Closes all connections. The dispatcher completes their requests. */
  void close() {
    closed = true;
    waiting.clear();
    regions.forEach(region -> region.pool().close());
    states = currentStates();
  }

  NodeRouter local() {
    return regions.get(RegionSelector.LOCAL);
  }

  /** Sends a request over the best connection. Without one, the request waits or fails. */
  void route(PendingRequest request) {
    Optional<NodeId> pinned = request.pinnedNode();
    Optional<Target> target =
        pinned.isPresent() ? local().selectPinned(pinned.get()) : select(request, failFast);
    if (target.isPresent()) {
      target.get().send(request);
    } else if (pinned.isPresent()) {
      dispatcher.fail(
          request, notConnected("node %s is not connected, or stalled".formatted(pinned.get())));
    } else if (!failFast) {
      waiting.add(request);
    } else if (request.tries() == 0) {
      dispatcher.fail(request, notConnected());
    } else {
      String message = "after the request was sent, " + notConnected().getMessage();
      dispatcher.fail(request, new WeirException(ErrorCode.CONNECTION_LOST, message));
    }
  }

  private Optional<Target> select(PendingRequest request, boolean healthyOnly) {
    NodeRouter region =
        hasRemoteRegions()
            ? bestRegion(request, pool -> pool.firstUntried(request).isPresent())
                .or(() -> bestRegion(request, ConnectionPool::isReachable))
                .or(() -> bestRegion(request, pool -> pool.firstReady().isPresent()))
                .orElse(local())
            : local();
    return region.select(request).filter(target -> !healthyOnly || target.connection().isHealthy());
  }

  /**
   * Picks a region whose pool {@code fits} accepts. The last retry prefers a remote region, because
   * local nodes have failed one after another.
   */
  private Optional<NodeRouter> bestRegion(PendingRequest request, Predicate<ConnectionPool> fits) {
    boolean lastTry = request.tries() > 0 && request.tries() + 1 >= maxTries;
    OptionalInt index =
        selector.choose(
            request.routingKey(),
            lastTry,
            i -> fits.test(regions.get(i).pool()),
            timers.nowNanos());
    return index.isPresent() ? Optional.of(regions.get(index.getAsInt())) : Optional.empty();
  }

  /** Removes a request from the wait queue and from its connections. */
  void cancel(PendingRequest request) {
    waiting.remove(request);
    request.connections().forEach(connection -> connection.cancel(request));
  }

  void onResponse(NodeConnection connection, PendingRequest request, Reply reply) {
    request.detach(connection);
    if (!(reply instanceof Reply.Refused refused)) {
      dispatcher.succeed(request, reply);
      return;
    }
    WeirException error =
        new WeirException(refused.code(), refused.message(), refused.retryAfter());
    if (!request.hasOnlySuspectConnections()) {
      // The request is hedged, and the other node may still succeed.
      request.failedAt(connection.address());
      if (!refused.code().isNotApplied()) {
        request.markOutcomeUnknown();
      }
    } else if (refused.code() == ErrorCode.DRAINING) {
      failOver(connection, request, error);
    } else if (request.isIdRefusal(refused)) {
      request.failedAt(connection.address());
      retryAtUntriedNode(request, error);
    } else {
      dispatcher.fail(
          request, request.isWrite() && request.mayBeApplied() ? error.afterUnknown() : error);
    }
  }

  void onClosed(
      NodeConnection connection,
      WeirException cause,
      List<PendingRequest> unanswered,
      List<PendingRequest> unsent) {
    for (PendingRequest request : unanswered) {
      request.detach(connection);
      request.markOutcomeUnknown();
      failOver(connection, request, cause);
    }
    reroute(connection, unsent);
    if (isAnyReady()) {
      resume();
    }
  }

  void onSuspected(NodeConnection connection) {
    reroute(connection, connection.takeUnsent());
    connection.unanswered().forEach(this::hedge);
  }

  /** Requests that waited for an untried node return to a connected one if none is left to dial. */
  void onDialFailed() {
    List<PendingRequest> unroutable =
        waiting.stream()
            .filter(
                each -> isAnyReady() && !hasUntried(each) && !local().pool().connectToUntried(each))
            .toList();
    unroutable.forEach(waiting::remove);
    unroutable.forEach(this::route);
  }

  /** Gives waiting and stalled requests another chance after the connections have changed. */
  void resume() {
    List<PendingRequest> waited = List.copyOf(waiting);
    waiting.clear();
    waited.forEach(this::route);
    List<NodeConnection> suspects = pools().flatMap(ConnectionPool::suspects).toList();
    suspects.forEach(this::onSuspected);
  }

  /** Moves requests that a connection had only queued. This does not count as a try. */
  void reroute(NodeConnection from, List<PendingRequest> unsent) {
    for (PendingRequest request : unsent) {
      request.detach(from);
      if (request.connections().isEmpty()) {
        route(request);
      } else {
        hedge(request);
      }
    }
  }

  private void failOver(NodeConnection failed, PendingRequest request, WeirException cause) {
    request.failedAt(failed.address());
    if (request.connections().isEmpty()) {
      retry(request, cause);
    } else {
      hedge(request);
    }
  }

  /** Sends a request that has no connection again, or fails it if no retry is allowed. */
  void retry(PendingRequest request, WeirException cause) {
    if (request.pinnedNode().isPresent()) {
      dispatcher.fail(request, cause);
    } else if (failFast
        && cause.code() == ErrorCode.DRAINING
        && select(request, true).isEmpty()
        && request.tries() == 1) {
      // Unlike CONNECTION_LOST, DRAINING tells a writer that nothing was applied.
      dispatcher.fail(request, cause);
    } else if (request.tries() < maxTries) {
      route(request);
    } else {
      String message =
          "sent %d times; last failure: %s".formatted(request.tries(), cause.getMessage());
      dispatcher.fail(request, new WeirException(ErrorCode.CONNECTION_LOST, message, cause));
    }
  }

  private void retryAtUntriedNode(PendingRequest request, WeirException cause) {
    if (request.tries() < maxTries && hasUntried(request)) {
      route(request);
    } else if (request.tries() < maxTries && local().pool().connectToUntried(request)) {
      waiting.add(request);
    } else {
      dispatcher.fail(request, cause);
    }
  }

  /** Also sends a request to a healthy node if all nodes that hold it are stalled. */
  private void hedge(PendingRequest request) {
    if (request.pinnedNode().isEmpty()
        && request.hasOnlySuspectConnections()
        && request.tries() < maxTries) {
      select(request, true).ifPresent(target -> target.send(request));
    }
    if (failFast && request.hasOnlySuspectConnections()) {
      String message = "node %s stalled".formatted(request.connections().get(0).address());
      dispatcher.fail(request, new WeirException(ErrorCode.CONNECTION_LOST, message));
    }
  }

  /** Whether any connection accepts requests, even a suspect one. */
  boolean isAnyReady() {
    return pools().anyMatch(pool -> pool.firstReady().isPresent());
  }

  private boolean hasUntried(PendingRequest request) {
    return pools().anyMatch(pool -> pool.firstUntried(request).isPresent());
  }

  /** The last connection failure, preferring the local region's. Thread-safe. */
  Optional<WeirException> lastFailure() {
    return pools().flatMap(pool -> pool.lastFailure().stream()).findFirst();
  }

  /** The error to report while no node is reachable. Thread-safe. */
  WeirException notConnected() {
    return notConnected("none of %s could be reached".formatted(contacts));
  }

  private WeirException notConnected(String message) {
    return lastFailure()
        .map(e -> new WeirException(ErrorCode.NOT_CONNECTED, message + ": " + e.getMessage(), e))
        .orElseGet(() -> new WeirException(ErrorCode.NOT_CONNECTED, message + " yet"));
  }

  /** The state of each region, local region first; up to a second old. Thread-safe. */
  List<RegionStanding> states() {
    return states;
  }

  void onFrame(NodeRouter region, NodeAddress node, ResponseFrame frame) {
    if (frame.away().isPresent() && region == local() && hasRemoteRegions()) {
      selector.advise(frame.away().getAsInt(), timers.nowNanos());
      if (!refreshScheduled) {
        publishStates();
      }
    }
    dispatcher.onFrame(node, frame);
  }

  /** Called whenever a connection opens, stalls, recovers, drains or closes. */
  void updateReachability() {
    if (closed) {
      return;
    }
    Reachability local = local().pool().reachability();
    selector.update(local, timers.nowNanos());
    local().pool().rejection().ifPresent(dispatcher.connected()::completeExceptionally);
    boolean remoteSuffices = headStartOver || local == Reachability.GONE;
    if (local == Reachability.REACHED || (remoteSuffices && isRemoteReachable())) {
      dispatcher.connected().complete(null);
    }
    publishStates();
  }

  private void publishStates() {
    states = currentStates();
    boolean shifting =
        hasRemoteRegions()
            && local().pool().isReachable()
            && selector.share(timers.nowNanos()) < RegionSelector.ALL;
    if (shifting && !refreshScheduled) {
      refreshScheduled = true;
      timers.after(REFRESH_INTERVAL.toNanos(), this::refresh);
    }
  }

  private void refresh() {
    refreshScheduled = false;
    if (selector.isAdvised(timers.nowNanos())) {
      // An evacuated region gets no requests, so only a pong can renew its advice.
      local().pool().firstHealthy().ifPresent(NodeConnection::ping);
    }
    publishStates();
  }

  /** The first reachable remote region gets all channels that the local region does not. */
  private List<RegionStanding> currentStates() {
    int unassigned = RegionSelector.ALL;
    List<RegionStanding> current = new ArrayList<>();
    for (NodeRouter region : regions) {
      boolean reachable = region.pool().isReachable();
      int share = reachable ? unassigned : 0;
      if (reachable && region == local() && isRemoteReachable()) {
        share = selector.share(timers.nowNanos());
      }
      unassigned -= share;
      current.add(new RegionStanding(region.region(), region == local(), reachable, share));
    }
    return List.copyOf(current);
  }

  private boolean hasRemoteRegions() {
    return regions.size() > 1;
  }

  private boolean isRemoteReachable() {
    return pools().skip(1).anyMatch(ConnectionPool::isReachable);
  }

  private Stream<ConnectionPool> pools() {
    return regions.stream().map(NodeRouter::pool);
  }
}

package dev.weir.client;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.RangeTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Makes connections: to whom requests want to go, and to anybody while nobody takes requests. Then
 * it tries all contacts in order, those that failed less often first, and the next one a quarter of
 * a second after one that is slow to answer (as RFC 8305 does with addresses). Those that failed it
 * leaves alone for a while. Within turns only.
 */
final class Dialer {

  private static final Duration STAGGER = Duration.ofMillis(250);

  private final RegionSettings settings;
  private final EventLoop loop;
  private final Timers timers;
  private final NodeConnection.Listener listener;
  private final EndpointSet endpoints;
  private final Ground.Names names;
  private final Set<NodeConnection> live = new LinkedHashSet<>();
  private boolean closed;
  private long nextDialNanos;
  private Optional<Timers.Timer> nextCheck = Optional.empty();
  private volatile Optional<WeirException> lastFailure = Optional.empty();

  Dialer(
      RegionSettings settings,
      EventLoop loop,
      Timers timers,
      RandomGenerator random,
      NodeConnection.Listener listener) {
    this.settings = settings;
    this.loop = loop;
    this.timers = timers;
    this.listener = listener;
    Backoff backoff =
        new Backoff(settings.connecting().minBackoff(), settings.connecting().maxBackoff(), random);
    endpoints =
        new EndpointSet(
            settings.contacts(),
            settings.self(),
            address -> new Endpoint(address, backoff, timers.nowNanos()));
    names = loop.names();
    nextDialNanos = timers.nowNanos();
  }

  EndpointSet endpoints() {
    return endpoints;
  }

  /** Why the last connection broke or could not be made. Any thread. */
  Optional<WeirException> lastFailure() {
    return lastFailure;
  }

  /**
   * Unless a connection takes requests, and its node is not silent: tries the next contact, or
   * waits until one may be tried.
   */
  void ensureAnyConnection() {
    nextCheck.ifPresent(timers::cancel);
    nextCheck = Optional.empty();
    if (endpoints.firstHealthy().isPresent()) {
      return;
    }
    long now = timers.nowNanos();
    if (nextDialNanos - now > 0) {
      scheduleCheck(nextDialNanos - now);
      return;
    }
    List<Endpoint> idle = endpoints.all().stream().filter(Endpoint::isIdle).toList();
    Optional<Endpoint> next =
        idle.stream()
            .filter(endpoint -> endpoint.pauseNanos(now) <= 0)
            .min(Comparator.comparingInt(Endpoint::failures));
    if (next.isPresent()) {
      dial(next.get());
      nextDialNanos = now + STAGGER.toNanos();
      scheduleCheck(STAGGER.toNanos());
    } else {
      idle.stream()
          .mapToLong(endpoint -> endpoint.pauseNanos(now))
          .min()
          .ifPresent(this::scheduleCheck);
    }
  }

  private void scheduleCheck(long delayNanos) {
    nextCheck = Optional.of(timers.after(delayNanos, this::ensureAnyConnection));
  }

  /** Requests want to go there: connects, now or as soon as the contact may be tried again. */
  void ensureConnection(Endpoint endpoint) {
    if (!endpoint.isIdle() || endpoint.isAwaited()) {
      return;
    }
    long pauseNanos = endpoint.pauseNanos(timers.nowNanos());
    if (pauseNanos <= 0) {
      dial(endpoint);
    } else {
      endpoint.awaited(timers.after(pauseNanos, () -> wantAgain(endpoint)));
    }
  }

  /**
   * Connects to a node that has not failed this request; returns whether there is one to connect
   * to.
   */
  boolean connectToUntried(PendingRequest request) {
    Optional<Endpoint> other =
        endpoints.all().stream()
            .filter(endpoint -> !endpoint.isFailing() && !request.hasFailedAt(endpoint.address()))
            .findFirst();
    other.ifPresent(this::ensureConnection);
    return other.isPresent();
  }

  private void wantAgain(Endpoint endpoint) {
    endpoint.takeNextTry();
    ensureConnection(endpoint);
  }

  /** Takes over a table's members; those who left it get no requests any more. */
  void adopt(RangeTable table) {
    leave(endpoints.adopt(table));
    if (keepsAll()) {
      List.copyOf(endpoints.all()).forEach(this::ensureConnection);
    }
  }

  /** Other contacts take the place of the configured ones. */
  void configure(List<NodeAddress> configured) {
    leave(endpoints.configure(configured));
  }

  private void leave(List<Endpoint> gone) {
    for (Endpoint endpoint : gone) {
      endpoint.takeNextTry().ifPresent(timers::cancel);
      endpoint.connection().ifPresent(NodeConnection::retire);
    }
  }

  private boolean keepsAll() {
    return settings.self().isPresent();
  }

  /** The connections whose nodes are silent, also those that take no more requests. */
  List<NodeConnection> suspects() {
    return live.stream().filter(NodeConnection::isSuspect).toList();
  }

  /** A connection answered something beyond HELLO. */
  void proved(NodeConnection connection) {
    endpoints.holding(connection).ifPresent(Endpoint::resetFailures);
  }

  /** A connection broke, could not be made, or takes no more requests. */
  void lost(NodeConnection connection, WeirException cause) {
    endpoints.holding(connection).ifPresent(endpoint -> failed(endpoint, cause));
  }

  /** A connection is no more. */
  void closed(NodeConnection connection) {
    live.remove(connection);
  }

  /** Closes every connection, and makes no more. */
  void close() {
    closed = true;
    nextCheck.ifPresent(timers::cancel);
    names.close();
    live.forEach(NodeConnection::close);
    live.clear();
  }

  private void failed(Endpoint endpoint, WeirException cause) {
    lastFailure = Optional.of(cause);
    nextDialNanos = timers.nowNanos();
    endpoint.failed(nextDialNanos);
    if (keepsAll()) {
      ensureConnection(endpoint);
    }
  }

  private void dial(Endpoint endpoint) {
    endpoint.dialled();
    names.lookUp(
        endpoint.address().host(),
        found -> loop.execute(() -> connect(endpoint, found)),
        unknown -> loop.execute(() -> unknown(endpoint, unknown)));
  }

  private void connect(Endpoint endpoint, List<InetAddress> found) {
    if (closed || !endpoints.isCurrent(endpoint)) {
      return;
    }
    // A name with several addresses: another one each time.
    InetAddress address = found.get(endpoint.failures() % found.size());
    try {
      NodeConnection connection =
          new NodeConnection(endpoint.address(), settings, loop, timers, listener);
      live.add(connection);
      endpoint.connecting(connection);
      connection.connect(new InetSocketAddress(address, endpoint.address().port()));
    } catch (IOException e) {
      undialled(
          endpoint, "no socket for node %s: %s".formatted(endpoint.address(), e.getMessage()), e);
    }
  }

  private void unknown(Endpoint endpoint, UnknownHostException e) {
    if (closed || !endpoints.isCurrent(endpoint)) {
      return;
    }
    undialled(endpoint, "node %s has no address".formatted(endpoint.address()), e);
  }

  private void undialled(Endpoint endpoint, String message, IOException cause) {
    failed(endpoint, new WeirException(ErrorCode.CONNECTION_LOST, message, cause));
    listener.onDialFailed();
    ensureAnyConnection();
  }
}

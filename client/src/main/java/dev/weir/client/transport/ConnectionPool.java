package dev.weir.client.transport;

import dev.weir.client.transport.RegionSelector.Reachability;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The connections to one region, one per address. The addresses are the contact points, then the
 * nodes (members) of the range table, which assigns channels to nodes. {@code
 * ClientConfig.MAX_CONTACTS} and {@link RangeTable#MAX_MEMBERS} bound their number.
 *
 * <p>Members are dialled on demand. While no connection is healthy, the pool dials all addresses,
 * fewest failures first and 250 ms apart (as in RFC 8305). Failed addresses back off.
 *
 * <p>A node's contact point may differ from its address in the table, so connections are also
 * indexed by the node id in WELCOME. Event loop only, except for {@link #lastFailure}.
 */
final class ConnectionPool {

  private static final Duration STAGGER = Duration.ofMillis(250);
  private static final Duration CREDENTIALS_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_DOUBLINGS = 20;

  /** An address with its connection and backoff state. */
  private static final class Endpoint {
    final NodeAddress address;
    Optional<NodeConnection> connection = Optional.empty();
    Optional<Timers.Timer> redial = Optional.empty();

    /** True from the start of host resolution until the connection fails. */
    boolean dialled;

    /** Failures since the last response to a request. */
    int failures;

    long backoffEndNanos;

    Endpoint(NodeAddress address, long nowNanos) {
      this.address = address;
      this.backoffEndNanos = nowNanos;
    }

    boolean isReady() {
      return connection.isPresent() && connection.get().isReady();
    }

    boolean isFailingFor(PendingRequest request) {
      return isFailing() || request.hasFailedAt(address);
    }

    boolean isFailing() {
      return isReady() ? connection.orElseThrow().isSuspect() : failures > 0;
    }
  }

  private final RegionSettings settings;
  private final EventLoop loop;
  private final Timers timers;
  private final RandomGenerator random;
  private final NodeConnection.Listener listener;
  private final Ground.Names resolver;
  private final Map<NodeAddress, Endpoint> byAddress = new LinkedHashMap<>();
  private final Map<NodeId, Endpoint> byNode = new LinkedHashMap<>();

  /** Includes draining connections, which belong to no endpoint. */
  private final Set<NodeConnection> open = new LinkedHashSet<>();

  private final List<NodeAddress> contacts;
  private List<NodeAddress> members = List.of();
  private long nextDialNanos;
  private Optional<Timers.Timer> nextCheck = Optional.empty();
  private Optional<WeirException> rejection = Optional.empty();
  private volatile Optional<WeirException> lastFailure = Optional.empty();
  private boolean closed;

  ConnectionPool(
      RegionSettings settings,
      EventLoop loop,
      RandomGenerator random,
      NodeConnection.Listener listener) {
    this.settings = settings;
    this.loop = loop;
    this.timers = loop.timers();
    this.random = random;
    this.listener = listener;
    this.resolver = loop.newResolver();
    this.contacts = settings.contacts();
    this.nextDialNanos = timers.nowNanos();
    updateEndpoints();
  }

  void start() {
    ensureAnyConnection();
    if (settings.hasCredentials()) {
      timers.after(CREDENTIALS_INTERVAL.toNanos(), this::refreshCredentials);
    }
  }

  void close() {
    closed = true;
    nextCheck.ifPresent(timers::cancel);
    resolver.close();
    open.forEach(NodeConnection::close);
    open.clear();
  }

  void setMembers(List<Member> all) {
    members =
        all.stream()
            .filter(member -> !settings.self().equals(Optional.of(member.node())))
            .map(Member::address)
            .toList();
    updateEndpoints();
    if (settings.isPeer()) {
      List.copyOf(byAddress.values()).forEach(this::ensureConnection);
    }
    ensureAnyConnection();
  }

  private void updateEndpoints() {
    Set<NodeAddress> wanted = new LinkedHashSet<>(contacts);
    wanted.addAll(members);
    for (NodeAddress address : wanted) {
      byAddress.putIfAbsent(address, new Endpoint(address, timers.nowNanos()));
    }
    List<Endpoint> removed =
        byAddress.values().stream().filter(each -> !wanted.contains(each.address)).toList();
    byAddress.keySet().retainAll(wanted);
    byNode.values().removeAll(removed);
    for (Endpoint endpoint : removed) {
      endpoint.redial.ifPresent(timers::cancel);
      endpoint.connection.ifPresent(NodeConnection::retire);
    }
  }

  /** Returns the member's connection if it is healthy. Dials the member if it has none. */
  Optional<NodeConnection> connectionTo(Member member) {
    Endpoint identified = byNode.get(member.node());
    if (identified != null && identified.isReady()) {
      return identified.connection.filter(NodeConnection::isHealthy);
    }
    // A ready connection at the member's address would lead to a different node.
    Optional.ofNullable(byAddress.get(member.address())).ifPresent(this::ensureConnection);
    return Optional.empty();
  }

  /** Whether the member is down or stalled, or has failed this request, at any of its addresses. */
  boolean isFailing(Member member, PendingRequest request) {
    Endpoint identified = byNode.get(member.node());
    Endpoint listed = byAddress.get(member.address());
    return (identified != null && identified.isFailingFor(request))
        || (listed != null && listed.isFailingFor(request));
  }

  /** The first healthy connection whose node has not failed this request. */
  Optional<NodeConnection> firstUntried(PendingRequest request) {
    return first(each -> each.isHealthy() && !request.hasFailedAt(each.address()));
  }

  Optional<NodeConnection> firstHealthy() {
    return first(NodeConnection::isHealthy);
  }

  /** The first connection that accepts requests, even a suspect one. */
  Optional<NodeConnection> firstReady() {
    return first(NodeConnection::isReady);
  }

  private Optional<NodeConnection> first(Predicate<NodeConnection> fits) {
    for (Endpoint endpoint : byAddress.values()) {
      if (endpoint.connection.isPresent() && fits.test(endpoint.connection.get())) {
        return endpoint.connection;
      }
    }
    return Optional.empty();
  }

  Stream<NodeConnection> suspects() {
    return open.stream().filter(NodeConnection::isSuspect);
  }

  boolean isReachable() {
    return firstHealthy().isPresent();
  }

  Reachability reachability() {
    if (isReachable()) {
      return Reachability.REACHED;
    }
    return byAddress.values().stream().allMatch(Endpoint::isFailing)
        ? Reachability.GONE
        : Reachability.SOUGHT;
  }

  Optional<WeirException> lastFailure() {
    return lastFailure;
  }

  /** The last error that reconnecting cannot fix: a wrong protocol version or credentials. */
  Optional<WeirException> rejection() {
    return rejection;
  }

  /** Records which node a connection leads to. */
  void identify(NodeConnection connection, NodeId node) {
    endpointOf(connection)
        .ifPresent(endpoint -> {
          byNode.values().remove(endpoint);
          byNode.put(node, endpoint);
        });
  }

  void resetBackoff(NodeConnection connection) {
    endpointOf(connection).ifPresent(endpoint -> endpoint.failures = 0);
  }

  /** Stops offering a connection, which may still deliver responses. */
  void markFailed(NodeConnection connection, WeirException cause) {
    endpointOf(connection).ifPresent(endpoint -> backOff(endpoint, cause));
  }

  /** Removes a closed connection. */
  void remove(NodeConnection connection, WeirException cause) {
    markFailed(connection, cause);
    open.remove(connection);
    if (cause.code() == ErrorCode.UNSUPPORTED_VERSION
        || cause.code() == ErrorCode.UNAUTHENTICATED) {
      rejection = Optional.of(cause);
    }
  }

  private Optional<Endpoint> endpointOf(NodeConnection connection) {
    return Optional.ofNullable(byAddress.get(connection.address()))
        .filter(each -> each.connection.isPresent() && each.connection.get() == connection);
  }

  private void backOff(Endpoint endpoint, WeirException cause) {
    lastFailure = Optional.of(cause);
    nextDialNanos = timers.nowNanos();
    endpoint.dialled = false;
    endpoint.connection = Optional.empty();
    endpoint.failures++;
    endpoint.backoffEndNanos =
        nextDialNanos + backoffNanos(settings.timing(), endpoint.failures, random);
    if (settings.isPeer()) {
      ensureConnection(endpoint);
    }
  }

  /**
   * The delay after consecutive failures: exponential with full jitter ("Exponential Backoff And
   * Jitter", AWS Architecture Blog, 2015). The jitter keeps the clients of a restarted node from
   * reconnecting all at once.
   */
  static long backoffNanos(Timing timing, int failures, RandomGenerator random) {
    long doubled = timing.minBackoff().toNanos() << Math.min(failures - 1, MAX_DOUBLINGS);
    return random.nextLong(Math.min(timing.maxBackoff().toNanos(), doubled) + 1);
  }

  /** Unless a connection is healthy, dials the next address or schedules that. */
  void ensureAnyConnection() {
    nextCheck.ifPresent(timers::cancel);
    nextCheck = Optional.empty();
    if (isReachable()) {
      return;
    }
    long now = timers.nowNanos();
    if (nextDialNanos - now > 0) {
      scheduleCheck(nextDialNanos - now);
      return;
    }
    List<Endpoint> idle = byAddress.values().stream().filter(each -> !each.dialled).toList();
    Optional<Endpoint> next =
        idle.stream()
            .filter(each -> each.backoffEndNanos - now <= 0)
            .min(Comparator.comparingInt(each -> each.failures));
    if (next.isPresent()) {
      dial(next.get());
      nextDialNanos = now + STAGGER.toNanos();
      scheduleCheck(STAGGER.toNanos());
    } else {
      idle.stream()
          .mapToLong(each -> each.backoffEndNanos - now)
          .min()
          .ifPresent(this::scheduleCheck);
    }
  }

  private void scheduleCheck(long delayNanos) {
    nextCheck = Optional.of(timers.after(delayNanos, this::ensureAnyConnection));
  }

  /** Dials a node that has not failed this request; returns false if there is none. */
  boolean connectToUntried(PendingRequest request) {
    Optional<Endpoint> untried =
        byAddress.values().stream().filter(each -> !each.isFailingFor(request)).findFirst();
    untried.ifPresent(this::ensureConnection);
    return untried.isPresent();
  }

  /** Dials an idle endpoint, as soon as its backoff allows. */
  private void ensureConnection(Endpoint endpoint) {
    if (endpoint.dialled || endpoint.redial.isPresent()) {
      return;
    }
    long delayNanos = endpoint.backoffEndNanos - timers.nowNanos();
    if (delayNanos <= 0) {
      dial(endpoint);
    } else {
      endpoint.redial = Optional.of(timers.after(delayNanos, () -> redial(endpoint)));
    }
  }

  private void redial(Endpoint endpoint) {
    endpoint.redial = Optional.empty();
    ensureConnection(endpoint);
  }

  private void dial(Endpoint endpoint) {
    endpoint.dialled = true;
    resolver.lookUp(
        endpoint.address.host(),
        found -> ifStillWanted(endpoint, () -> connect(endpoint, found)),
        unknown -> ifStillWanted(endpoint, () -> dialFailed(endpoint, "has no address", unknown)));
  }

  /** Returns from the resolver's thread to the event loop. */
  private void ifStillWanted(Endpoint endpoint, Runnable task) {
    loop.execute(() -> {
      if (!closed && byAddress.get(endpoint.address) == endpoint) {
        task.run();
      }
    });
  }

  private void connect(Endpoint endpoint, List<InetAddress> found) {
    // Each failure moves on to the host's next address.
    InetAddress address = found.get(endpoint.failures % found.size());
    try {
      NodeConnection connection = new NodeConnection(endpoint.address, settings, loop, listener);
      open.add(connection);
      endpoint.connection = Optional.of(connection);
      connection.connect(new InetSocketAddress(address, endpoint.address.port()));
    } catch (IOException e) {
      dialFailed(endpoint, "cannot be dialled, no socket is available: " + e.getMessage(), e);
    }
  }

  private void dialFailed(Endpoint endpoint, String problem, IOException cause) {
    String message = "node %s %s".formatted(endpoint.address, problem);
    backOff(endpoint, new WeirException(ErrorCode.CONNECTION_LOST, message, cause));
    listener.onDialFailed();
  }

  private void refreshCredentials() {
    try {
      Payload current = settings.currentCredentials();
      for (Endpoint endpoint : byAddress.values()) {
        endpoint.connection.ifPresent(connection -> connection.refreshCredentials(current));
      }
    } catch (RuntimeException e) {
      // The supplier failed. The nodes keep the previous credentials until the next refresh.
    } finally {
      timers.after(CREDENTIALS_INTERVAL.toNanos(), this::refreshCredentials);
    }
  }
}

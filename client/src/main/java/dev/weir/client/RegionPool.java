package dev.weir.client;

import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One region as an engine sees it: its connections, its newest table, its hot channels, and the way
 * of a request among its nodes. Does what a connection's news means for the region, and hands the
 * news on to whoever cares for the requests. Within turns only.
 */
final class RegionPool implements NodeConnection.Listener {

  /** Who is told what concerns the region as a whole. */
  interface Watcher {

    /** A connection has come, gone, fallen silent or spoken again. */
    void changed();

    /** A node asks for this share of the region's channels, in percent, to be taken elsewhere. */
    void advised(RegionPool pool, int away);
  }

  /** Credentials that were renewed reach the nodes no later. */
  private static final Duration RENEWAL = Duration.ofSeconds(1);

  private final RegionSettings settings;
  private final Timers timers;
  private final NodeConnection.Listener listener;
  private final Watcher watcher;
  private final Dialer dialer;
  private final LatestRangeTable table = new LatestRangeTable();
  private final HotChannels hot;
  private final ConnectionSelector selector;
  private Optional<Region> region;
  private Optional<WeirException> refusal = Optional.empty();

  /**
   * A region to which nothing is connected yet.
   *
   * @param listener is told all that connections tell, after this has seen it
   */
  RegionPool(
      RegionSettings settings,
      EventLoop loop,
      Timers timers,
      RandomGenerator random,
      NodeConnection.Listener listener,
      Watcher watcher) {
    this.settings = settings;
    this.timers = timers;
    this.listener = listener;
    this.watcher = watcher;
    this.region = settings.region();
    this.dialer = new Dialer(settings, loop, timers, random, this);
    this.hot = new HotChannels(timers, random);
    this.selector =
        new ConnectionSelector(dialer.endpoints(), table, hot, dialer::ensureConnection);
  }

  RegionSettings settings() {
    return settings;
  }

  /** Its name, if it was configured or a node has said it. */
  Optional<Region> region() {
    return region;
  }

  /** Connects to the first contact that answers, and from now on keeps a connection to some. */
  void start() {
    dialer.ensureAnyConnection();
    if (settings.hasCredentials()) {
      timers.after(RENEWAL.toNanos(), this::renew);
    }
  }

  private void renew() {
    try {
      Payload newest = settings.proof();
      dialer.endpoints().all().stream()
          .flatMap(endpoint -> endpoint.ready().stream())
          .forEach(connection -> connection.refreshCredentials(newest));
    } catch (RuntimeException e) {
      // Theirs who supply them: the nodes have the last good ones, and the next look may succeed.
    } finally {
      timers.after(RENEWAL.toNanos(), this::renew);
    }
  }

  void close() {
    dialer.close();
  }

  /** Learns who owns what, unless something newer is known. */
  void learn(RangeTable told) {
    if (table.learn(told)) {
      dialer.adopt(told);
      dialer.ensureAnyConnection();
    }
  }

  /** The newest that is known of who owns what. */
  Optional<RangeTable> table() {
    return table.get();
  }

  /** Other contacts take the place of the configured ones. */
  void contacts(List<NodeAddress> contacts) {
    dialer.configure(contacts);
    dialer.ensureAnyConnection();
  }

  /** What can be had of it. */
  RegionSelector.Reachability reachability() {
    if (isReachable()) {
      return RegionSelector.Reachability.REACHED;
    }
    return dialer.endpoints().all().stream().allMatch(Endpoint::isFailing)
        ? RegionSelector.Reachability.GONE
        : RegionSelector.Reachability.SOUGHT;
  }

  /** Whether a node takes requests, and is not silent. */
  boolean isReachable() {
    return dialer.endpoints().firstHealthy().isPresent();
  }

  /** Whether a node takes requests, silent or not. */
  boolean isReady() {
    return dialer.endpoints().firstReady().isPresent();
  }

  /** Whether a node takes requests, is not silent, and has not failed this one. */
  boolean isFreshFor(PendingRequest request) {
    return dialer.endpoints().firstUntried(request).isPresent();
  }

  /** As {@link Dialer#connectToUntried}. */
  boolean seekFor(PendingRequest request) {
    return dialer.connectToUntried(request);
  }

  /** Why a node refused the client in a way that no repetition will mend. */
  Optional<WeirException> refusal() {
    return refusal;
  }

  /** Why the last connection broke or could not be made. Any thread. */
  Optional<WeirException> lastFailure() {
    return dialer.lastFailure();
  }

  /** As {@link ConnectionSelector#wayOf}. */
  Optional<ConnectionSelector.Target> wayOf(PendingRequest request) {
    return selector.wayOf(request);
  }

  /** As {@link ConnectionSelector#wayTo}, if the table knows the node. */
  Optional<ConnectionSelector.Target> wayTo(NodeId node) {
    return table.get().flatMap(known -> known.member(node)).flatMap(selector::wayTo);
  }

  /** As {@link Dialer#suspects}. */
  List<NodeConnection> suspects() {
    return dialer.suspects();
  }

  /** Asks some node for a sign of life, and so for what it advises. */
  void ping() {
    dialer.endpoints().firstHealthy().ifPresent(NodeConnection::ping);
  }

  @Override
  public void onWelcome(NodeConnection connection, Reply.Welcome welcome) {
    dialer.endpoints().welcomed(connection, welcome.node());
    region = Optional.of(welcome.region());
    if (!isToldTables()) {
      connection.followTable(table.epoch());
    }
    watcher.changed();
    listener.onWelcome(connection, welcome);
  }

  @Override
  public void onFrame(NodeConnection connection, ResponseFrame frame) {
    frame.away().ifPresent(away -> watcher.advised(this, away));
    listener.onFrame(connection, frame);
  }

  @Override
  public void told(RangeTable told) {
    // A node that is told the tables asked nobody for them.
    if (!isToldTables()) {
      learn(told);
    }
  }

  @Override
  public void onDialFailed() {
    listener.onDialFailed();
  }

  @Override
  public void onResponse(NodeConnection connection, PendingRequest request, ResponseFrame frame) {
    dialer.proved(connection);
    request
        .routingKey()
        .ifPresent(channel -> frame.spread().ifPresent(spread -> hot.advise(channel, spread)));
    listener.onResponse(connection, request, frame);
  }

  @Override
  public void onSuspected(NodeConnection connection, List<PendingRequest> unsent) {
    watcher.changed();
    listener.onSuspected(connection, unsent);
    dialer.ensureAnyConnection();
  }

  @Override
  public void onRecovered(NodeConnection connection) {
    watcher.changed();
    listener.onRecovered(connection);
  }

  @Override
  public void onDraining(
      NodeConnection connection, WeirException cause, List<PendingRequest> unsent) {
    dialer.lost(connection, cause);
    watcher.changed();
    listener.onDraining(connection, cause, unsent);
    dialer.ensureAnyConnection();
  }

  @Override
  public void onClosed(
      NodeConnection connection,
      WeirException cause,
      List<PendingRequest> unanswered,
      List<PendingRequest> unsent) {
    dialer.lost(connection, cause);
    dialer.closed(connection);
    if (isFinal(cause.code())) {
      refusal = Optional.of(cause);
    }
    watcher.changed();
    listener.onClosed(connection, cause, unanswered, unsent);
    dialer.ensureAnyConnection();
  }

  private boolean isToldTables() {
    return settings.self().isPresent();
  }

  private static boolean isFinal(ErrorCode code) {
    return code == ErrorCode.UNSUPPORTED_VERSION || code == ErrorCode.UNAUTHENTICATED;
  }
}

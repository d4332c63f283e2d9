package dev.weir.client;

import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What becomes of requests: each waits for a connection, is sent, is sent again if the connection
 * breaks or falls silent, and ends exactly once: answered, failed, or out of time. For the I/O
 * thread alone, but for what says so.
 *
 * <p>Only a broken or silent connection and a draining node make it send again: a node has already
 * tried again whatever is worth it, and two layers that retry make storms. What a silent node was
 * sent stays with it too, and its success counts if it comes first.
 *
 * <p>A request for one node alone waits for nothing and is never sent again; one of an engine whose
 * {@link CoreConfig} says so waits for nothing either. {@link RegionPools} chooses a request's
 * region.
 */
final class RequestDispatcher implements NodeConnection.Listener {

  private final CoreConfig config;
  private final Timers timers;
  private final Supplier<RegionPools> makeSides;
  private final CompletableFuture<Void> firstWelcome = new CompletableFuture<>();
  private final BiConsumer<NodeAddress, ResponseFrame> listener;
  private final Consumer<PendingRequest> ended;
  private volatile RegionPools pools;
  private Map<PendingRequest, Timers.Timer> open = new LinkedHashMap<>();
  private Set<PendingRequest> waiting = new LinkedHashSet<>();
  private Set<PendingRequest> left = Set.of();
  private Optional<List<NodeAddress>> contacts = Optional.empty();
  private boolean closed;

  /**
   * A dispatcher without a connection yet.
   *
   * @param listener sees every frame of every node
   * @param ended told of each request once, just before its outcome
   */
  RequestDispatcher(
      CoreConfig config,
      EventLoop loop,
      Timers timers,
      RandomGenerator random,
      BiConsumer<NodeAddress, ResponseFrame> listener,
      Consumer<PendingRequest> ended) {
    this.config = config;
    this.timers = timers;
    this.listener = listener;
    this.ended = ended;
    this.makeSides = () -> new RegionPools(config, loop, timers, random, this, firstWelcome);
    this.pools = makeSides.get();
  }

  /** Begins to connect. */
  void start() {
    pools.start();
  }

  /**
   * Completed when a node of the home region first answered HELLO, or one of another region did
   * while home kept silent; fails if one of home refused it in a way that no repetition will mend.
   * Any thread.
   */
  CompletableFuture<Void> firstWelcome() {
    return firstWelcome;
  }

  /** Takes a request on. */
  void accept(PendingRequest request) {
    if (closed) {
      ended.accept(request);
      request.fail(Failures.clientClosed());
      return;
    }
    open.put(request, timers.at(request.deadline().atNanos(), () -> expire(request)));
    place(request);
  }

  /** As {@link RegionPools#states}. Any thread. */
  List<RegionState> regions() {
    return pools.states();
  }

  /** Why a connection broke or could not be made, rather one to the home region. Any thread. */
  Optional<WeirException> lastFailure() {
    return pools.lastFailure();
  }

  /** Learns who owns what in the home region, unless something newer is known. */
  void learn(RangeTable told) {
    pools.home().learn(told);
  }

  /** Other contacts take the place of those configured for the home region. */
  void contacts(List<NodeAddress> contacts) {
    this.contacts = Optional.of(contacts);
    pools.home().contacts(contacts);
  }

  /** All that is open, also what a renewal left that failed. */
  Set<PendingRequest> held() {
    Set<PendingRequest> all = new LinkedHashSet<>(left);
    all.addAll(open.keySet());
    return all;
  }

  /** Fails everything that is open, and closes every connection. */
  void close() {
    closed = true;
    pools.close();
    for (PendingRequest request : held()) {
      if (request.isDone()) {
        release(request);
        request.notifyCaller();
      } else {
        fail(request, Failures.clientClosed());
      }
    }
  }

  /**
   * Begins anew, because a failed turn may have left anything undone: with new connections, over
   * which what was open is sent again, as if all connections had broken. What this leaves open when
   * it fails itself, the next call takes up.
   *
   * @param failed the request that was on its way in. If that happens to one twice, it is the cause
   */
  void renew(Optional<PendingRequest> failed) {
    Set<PendingRequest> all = held();
    failed.ifPresent(all::add);
    left = all;
    open = new LinkedHashMap<>();
    waiting = new LinkedHashSet<>();
    RegionPools former = pools;
    RegionPools next = makeSides.get();
    pools = next;
    former.close();
    contacts.ifPresent(next.home()::contacts);
    former.home().table().ifPresent(next.home()::learn);
    next.start();
    for (PendingRequest request : List.copyOf(all)) {
      takeUp(request, failed.filter(request::equals).isPresent());
      all.remove(request);
    }
  }

  private void takeUp(PendingRequest request, boolean failed) {
    if (request.isDone()) {
      release(request);
      request.notifyCaller();
      return;
    }
    request.detachAll();
    open.put(request, timers.at(request.deadline().atNanos(), () -> expire(request)));
    if (failed && request.recordLoopFailure()) {
      fail(request, new WeirException(ErrorCode.INTERNAL, "the client failed at it twice"));
    } else if (request.tries() == 0) {
      place(request);
    } else {
      again(request, new WeirException(ErrorCode.CONNECTION_LOST, "the client began anew"));
    }
  }

  /** What to say where no node can be reached. Any thread. */
  WeirException notConnected() {
    return notConnected("none of %s could be reached".formatted(config.contacts()));
  }

  @Override
  public void onWelcome(NodeConnection connection, Reply.Welcome welcome) {
    resume();
  }

  @Override
  public void onFrame(NodeConnection connection, ResponseFrame frame) {
    listener.accept(connection.address(), frame);
  }

  @Override
  public void onDialFailed() {
    List<PendingRequest> stranded = waiting.stream().filter(pools::seekInVainFor).toList();
    stranded.forEach(waiting::remove);
    stranded.forEach(this::place);
  }

  @Override
  public void onResponse(NodeConnection connection, PendingRequest request, ResponseFrame frame) {
    request.detach(connection);
    if (!(frame.reply() instanceof Reply.Refused refused)) {
      release(request);
      request.succeed(frame.reply());
      open.remove(request);
    } else if (!request.hasOnlySuspectConnections()) {
      // It was silent for long, so another node was asked too, which may do better.
      request.failedAt(connection.address());
      if (!refused.code().isUndone()) {
        request.markOutcomeUnknown();
      }
    } else if (refused.code() == ErrorCode.DRAINING) {
      failedOver(connection, request, Failures.refused(refused));
    } else if (request.isIdRefusal(refused)) {
      nameElsewhere(connection, request, Failures.refused(refused));
    } else {
      WeirException failure = Failures.refused(refused);
      fail(request, request.isWrite() && request.mayBeApplied() ? failure.afterUnknown() : failure);
    }
  }

  /** Asks a node that has not refused, also if there is no connection to it yet. */
  private void nameElsewhere(NodeConnection refused, PendingRequest request, WeirException cause) {
    request.failedAt(refused.address());
    boolean again = request.tries() < config.limits().tries();
    if (again && pools.isFreshFor(request)) {
      place(request);
    } else if (again && pools.home().seekFor(request)) {
      waiting.add(request);
    } else {
      fail(request, cause);
    }
  }

  @Override
  public void onSuspected(NodeConnection connection, List<PendingRequest> unsent) {
    unsent.forEach(request -> placeInstead(connection, request));
    rescue(connection);
  }

  @Override
  public void onRecovered(NodeConnection connection) {
    resume();
  }

  @Override
  public void onDraining(
      NodeConnection connection, WeirException cause, List<PendingRequest> unsent) {
    unsent.forEach(request -> placeInstead(connection, request));
  }

  @Override
  public void onClosed(
      NodeConnection connection,
      WeirException cause,
      List<PendingRequest> unanswered,
      List<PendingRequest> unsent) {
    for (PendingRequest request : unanswered) {
      request.detach(connection);
      request.markOutcomeUnknown();
      failedOver(connection, request, cause);
    }
    unsent.forEach(request -> placeInstead(connection, request));
    if (pools.isAnyReady()) {
      resume();
    }
  }

  /** This connection will not answer it: another one does, if there is one and it may be asked. */
  private void failedOver(NodeConnection failed, PendingRequest request, WeirException cause) {
    request.failedAt(failed.address());
    if (request.connections().isEmpty()) {
      again(request, cause);
    } else {
      rescue(request);
    }
  }

  /** No connection carries the request: sends it again, if that is allowed. */
  private void again(PendingRequest request, WeirException cause) {
    if (request.pinnedNode().isPresent()) {
      fail(request, cause);
    } else if (!config.waits()
        && cause.code() == ErrorCode.DRAINING
        && wayOf(request).isEmpty()
        && request.tries() == 1) {
      // Nothing was done, which whoever asks for a write wants to know.
      fail(request, cause);
    } else if (request.tries() < config.limits().tries()) {
      place(request);
    } else {
      fail(request, Failures.inVain(request.tries(), cause));
    }
  }

  /** This connection had not sent it yet. */
  private void placeInstead(NodeConnection former, PendingRequest request) {
    request.detach(former);
    if (request.connections().isEmpty()) {
      place(request);
    } else {
      rescue(request);
    }
  }

  private void place(PendingRequest request) {
    if (request.pinnedNode().isPresent()) {
      placeAt(request.pinnedNode().get(), request);
      return;
    }
    Optional<ConnectionSelector.Target> target = wayOf(request);
    if (target.isPresent()) {
      target.get().take(request);
    } else if (config.waits()) {
      waiting.add(request);
    } else if (request.tries() == 0) {
      fail(request, notConnected());
    } else {
      String message = "after it was sent, " + notConnected().getMessage();
      fail(request, new WeirException(ErrorCode.CONNECTION_LOST, message));
    }
  }

  /** The best way; none over a silent connection, where nobody is to wait. */
  private Optional<ConnectionSelector.Target> wayOf(PendingRequest request) {
    return pools.wayOf(request).filter(target -> config.waits() || target.connection().isHealthy());
  }

  private void placeAt(NodeId node, PendingRequest request) {
    String missing = "node %s is not connected, or silent".formatted(node);
    pools
        .home()
        .wayTo(node)
        .ifPresentOrElse(
            target -> target.take(request), () -> fail(request, notConnected(missing)));
  }

  /** Connections have changed: for requests that wait for one, or only have a silent one. */
  private void resume() {
    List<PendingRequest> waited = List.copyOf(waiting);
    waiting.clear();
    waited.forEach(this::place);
    pools.suspects().forEach(silent -> onSuspected(silent, silent.takeUnsent()));
  }

  /** Sends what a silent node was sent to another one as well, if there is any. */
  private void rescue(NodeConnection silent) {
    for (PendingRequest request : silent.unanswered()) {
      rescue(request);
    }
  }

  private void rescue(PendingRequest request) {
    if (request.pinnedNode().isEmpty()
        && request.hasOnlySuspectConnections()
        && request.tries() < config.limits().tries()) {
      pools
          .wayOf(request)
          .filter(target -> target.connection().isHealthy())
          .ifPresent(target -> target.take(request));
    }
    if (!config.waits() && request.hasOnlySuspectConnections()) {
      String message = "node %s fell silent".formatted(request.connections().get(0).address());
      fail(request, new WeirException(ErrorCode.CONNECTION_LOST, message));
    }
  }

  private void expire(PendingRequest request) {
    request.connections().forEach(NodeConnection::readPending);
    if (request.isDone()) {
      return;
    }
    WeirException failure = request.deadlineError(pools.isAnyReady(), notConnected());
    request.connections().forEach(connection -> connection.onDeadlineMissed(request));
    fail(request, failure);
  }

  private WeirException notConnected(String message) {
    return Failures.notConnected(message, pools.lastFailure());
  }

  private void fail(PendingRequest request, WeirException failure) {
    release(request);
    request.fail(failure);
    open.remove(request);
  }

  /**
   * It is over. It stays open until its outcome is told, so that no failure in between hides it.
   */
  private void release(PendingRequest request) {
    Timers.Timer deadline = open.get(request);
    if (deadline != null) {
      timers.cancel(deadline);
    }
    waiting.remove(request);
    request.connections().forEach(connection -> connection.cancel(request));
    if (request.release()) {
      ended.accept(request);
    }
  }
}

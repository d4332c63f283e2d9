package dev.weir.client.transport;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Answer;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Owns each request from submission to completion: in-flight limit, deadline, and exactly one
 * outcome, even across failures of the event loop. Identical reads are coalesced by {@link
 * Flights}. The {@link RequestRouter} decides where a request goes.
 *
 * <p>{@code WeirClient}, {@link Peers} and {@link RegionLink} each have one dispatcher, and call it
 * from any thread. Its callbacks for the router and the loop run on the event loop only.
 */
public final class RequestDispatcher implements EventLoop.Recovery {

  /** The signature of {@link #submit} and {@link #submitInternal}. */
  @FunctionalInterface
  public interface Sender {
    CompletableFuture<Reply> submit(Query query, Deadline deadline, Executor callbacks);
  }

  /** Lower ids belong to the connections' control frames. */
  private static final long FIRST_ID = 2;

  private final InFlightLimit limit;
  private final Ticker ticker;
  private final EventLoop loop;
  private final Timers timers;
  private final Executor fallback;
  private final BiConsumer<NodeAddress, ResponseFrame> frameListener;
  private final Supplier<RequestRouter> newRouter;
  private final CompletableFuture<Void> connected = new CompletableFuture<>();
  private final AtomicLong nextId = new AtomicLong(FIRST_ID);
  private final AtomicLong sharedReads = new AtomicLong();
  private volatile RequestRouter router;
  private volatile boolean sharesReads;
  private Flights flights;

  /** Accepted requests, with their deadline timers. */
  private Map<PendingRequest, Timers.Timer> pending = new LinkedHashMap<>();

  /** Requests that an unfinished recovery has not resubmitted yet. */
  private Set<PendingRequest> unrecovered = Set.of();

  private boolean closed;

  /**
   * Starts the event loop, and connects in the background.
   *
   * @param regions the local region, then the remote regions in failover order
   * @param failFast whether a request without a healthy connection fails instead of waiting
   * @param frameListener sees every received frame, on the event loop
   */
  public RequestDispatcher(
      List<RegionSettings> regions,
      RequestLimits limits,
      boolean failFast,
      Ground platform,
      BiConsumer<NodeAddress, ResponseFrame> frameListener) {
    this.limit = new InFlightLimit(limits);
    this.frameListener = frameListener;
    this.ticker = platform.ticker();
    this.loop = new EventLoop(platform);
    this.timers = loop.timers();
    this.fallback = loop.fallbackExecutor();
    this.flights = new Flights(this, loop);
    RandomGenerator random = platform.random();
    this.newRouter = () -> new RequestRouter(regions, limits.tries(), failFast, loop, random, this);
    this.router = newRouter.get();
    loop.start(this, this::onLoopEnd);
    loop.execute(() -> router.start());
  }

  /** As {@link #submitTo}, to the best node. */
  public CompletableFuture<Reply> submit(Query query, Deadline deadline, Executor callbacks) {
    return submitTo(Optional.empty(), query, deadline, callbacks);
  }

  /**
   * Submits a request. Never blocks or throws.
   *
   * @param node the node that must serve it; empty for the best one
   * @param callbacks completes the result, unless the request fails immediately
   */
  CompletableFuture<Reply> submitTo(
      Optional<NodeId> node, Query query, Deadline deadline, Executor callbacks) {
    try {
      long leftNanos = deadline.leftNanos(ticker);
      if (leftNanos <= 0) {
        throw new WeirException(
            ErrorCode.DEADLINE_EXCEEDED, "the deadline had passed before the request was sent");
      }
      PendingRequest request = create(node, query, deadline, callbacks, leftNanos);
      limit.acquire(request);
      try {
        return enqueue(request);
      } catch (StackOverflowError e) {
        // The request may not be queued, and would then keep its permit for ever.
        limit.release(request);
        throw e;
      }
    } catch (WeirException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Submits one of the client's own requests, which is exempt from the in-flight limit. */
  public CompletableFuture<Reply> submitInternal(
      Query query, Deadline deadline, Executor callbacks) {
    return enqueue(
        create(Optional.empty(), query, deadline, callbacks, deadline.leftNanos(ticker)));
  }

  public EventLoop loop() {
    return loop;
  }

  /** The current router. Each recovery replaces it. */
  RequestRouter router() {
    return router;
  }

  /** The local region, then the remote regions in failover order. Up to a second old. */
  public List<RegionStanding> regions() {
    return router.states();
  }

  /** Returns NOT_CONNECTED, with the latest failure. */
  public WeirException notConnected() {
    return router.notConnected();
  }

  /** The requests that count against the limit. */
  public int inFlight() {
    return limit.requests();
  }

  /**
   * Completes when a local node has answered HELLO, or a remote node has while the local region is
   * unreachable. Fails if a local node rejects the client permanently.
   */
  public CompletableFuture<Void> connected() {
    return connected;
  }

  InFlightLimit limit() {
    return limit;
  }

  /**
   * Turns the coalescing of reads on or off. It is off at first, because a node's requests to its
   * peers are coalesced already.
   */
  public void setReadSharing(boolean on) {
    sharesReads = on;
  }

  public long sharedReads() {
    return sharedReads.get();
  }

  /** Applies a range table of the local region, unless a newer one is known. */
  void updateTable(RangeTable table) {
    loop.execute(() -> router.local().updateTable(table));
  }

  /** Fails pending requests, closes all connections and stops the event loop. Idempotent. */
  public void close() {
    loop.stop();
  }

  /** Encodes the request, unless it will wait for a flight. */
  private PendingRequest create(
      Optional<NodeId> node, Query query, Deadline deadline, Executor callbacks, long leftNanos) {
    PendingRequest request = new PendingRequest(query, deadline, node, callbacks, fallback);
    if (!sharesReads || node.isPresent() || !Flights.mayShare(query, leftNanos)) {
      request.encode(nextId.getAndIncrement(), query);
    }
    return request;
  }

  /**
   * Creates a flight's request.
   *
   * @throws WeirException TOO_MANY_REQUESTS if its frame exceeds the limit on bytes
   */
  PendingRequest requestOf(Flight flight) {
    Query query = flight.query();
    PendingRequest request =
        new PendingRequest(query, flight.deadline(), Optional.empty(), Runnable::run, fallback);
    request.encode(nextId.getAndIncrement(), query);
    request.serve(flight);
    flight.sendAs(request);
    limit.acquire(request);
    sharedReads.addAndGet(flight.waiters().size() - 1);
    return request;
  }

  private CompletableFuture<Reply> enqueue(PendingRequest request) {
    if (loop.execute(new Submission(this, request))) {
      return request.outcome();
    }
    limit.release(request);
    return CompletableFuture.failedFuture(clientClosed());
  }

  /** Carries a request to the event loop. Unlike a lambda, it lets recovery find the request. */
  private record Submission(RequestDispatcher dispatcher, PendingRequest request)
      implements Runnable {
    @Override
    public void run() {
      dispatcher.accept(request);
    }
  }

  private void accept(PendingRequest request) {
    if (request.isDone()) {
      request.notifyCaller();
    } else if (closed) {
      fail(request, clientClosed());
    } else {
      start(request);
    }
  }

  void start(PendingRequest request) {
    if (request.isWaiter()) {
      flights.add(request);
    } else {
      startDeadline(request);
      router.route(request);
    }
  }

  private void startDeadline(PendingRequest request) {
    pending.put(request, timers.at(request.deadline().atNanos(), () -> onDeadline(request)));
  }

  private void onDeadline(PendingRequest request) {
    missDeadline(request).ifPresent(failure -> fail(request, failure));
  }

  /** Returns the error for a passed deadline; empty if the response was waiting in a socket. */
  Optional<WeirException> missDeadline(PendingRequest request) {
    request.connections().forEach(NodeConnection::readPending);
    if (request.isDone()) {
      return Optional.empty();
    }
    WeirException failure = request.deadlineError(router.isAnyReady(), router.notConnected());
    request.connections().forEach(connection -> connection.onDeadlineMissed(request));
    return Optional.of(failure);
  }

  void onFrame(NodeAddress node, ResponseFrame frame) {
    flights.observeClock(frame.clockMicros());
    frameListener.accept(node, frame);
  }

  void succeed(PendingRequest request, Reply reply) {
    release(request);
    request.succeed(reply);
    request.flight().ifPresent(flight -> flights.succeed(flight, reply));
    pending.remove(request);
  }

  void fail(PendingRequest request, WeirException failure) {
    release(request);
    request.fail(failure);
    request.flight().ifPresent(flight -> flights.fail(flight, failure));
    pending.remove(request);
  }

  /** Leaves the request in {@code pending}, so that recovery finds it if the notification fails. */
  private void release(PendingRequest request) {
    Timers.Timer deadline = pending.get(request);
    if (deadline != null) {
      timers.cancel(deadline);
    }
    router.cancel(request);
    limit.release(request);
  }

  /**
   * Replaces the router and retries every request, as if all connections had broken. If this fails
   * too, the next call continues with the remaining requests.
   */
  @Override
  public void recover(Runnable failedTask) {
    Optional<PendingRequest> suspect =
        failedTask instanceof Submission submission
            ? Optional.of(submission.request)
            : Optional.empty();
    Set<PendingRequest> all = allRequests();
    suspect.ifPresent(all::add);
    unrecovered = all;
    pending = new LinkedHashMap<>();
    flights = new Flights(this, loop);
    RequestRouter previous = router;
    RequestRouter next = newRouter.get();
    router = next;
    previous.close();
    previous.local().table().ifPresent(next.local()::updateTable);
    next.start();
    for (PendingRequest request : List.copyOf(all)) {
      resubmit(request, suspect.filter(request::equals).isPresent());
      all.remove(request);
    }
  }

  /**
   * Sends a request again after a failure of the event loop. A request whose submission has failed
   * the loop twice is taken to be the cause, and fails with INTERNAL.
   */
  private void resubmit(PendingRequest request, boolean suspect) {
    if (isSettled(request)) {
      return;
    }
    request.detachAll();
    if (suspect && request.recordLoopFailure()) {
      fail(
          request,
          new WeirException(ErrorCode.INTERNAL, "the client failed twice on this request"));
    } else if (request.tries() == 0) {
      start(request);
    } else {
      startDeadline(request);
      router.retry(
          request,
          new WeirException(ErrorCode.CONNECTION_LOST, "the client restarted its event loop"));
    }
  }

  /**
   * Releases a request that needs no new outcome. A flight's request needs none, because its
   * waiters are handled one by one.
   */
  private boolean isSettled(PendingRequest request) {
    boolean settled = request.isDone() || request.flight().isPresent();
    if (settled) {
      release(request);
      request.notifyCaller();
    }
    return settled;
  }

  /**
   * Fails all overdue requests, including queued ones. While turns fail, deadline timers do not
   * run, and queued requests may never be accepted.
   */
  @Override
  public void expire(Collection<Runnable> queued, Throwable cause) {
    allRequests().forEach(request -> failIfOverdue(request, cause));
    queued.removeIf(
        task -> task instanceof Submission submission && failIfOverdue(submission.request, cause));
  }

  /** Returns whether the request is complete and its caller notified. */
  private boolean failIfOverdue(PendingRequest request, Throwable cause) {
    if (request.isDone()) {
      // The turn may have failed during the notification.
      request.notifyCaller();
    } else if (request.deadline().hasPassed(ticker)) {
      limit.release(request);
      String message = "the client kept failing until the deadline: " + cause;
      request.fail(new WeirException(ErrorCode.DEADLINE_EXCEEDED, message, cause));
    }
    return request.isDone();
  }

  private void onLoopEnd() {
    closed = true;
    router.close();
    for (PendingRequest request : allRequests()) {
      if (!isSettled(request)) {
        fail(request, clientClosed());
      }
    }
  }

  private Set<PendingRequest> allRequests() {
    Set<PendingRequest> all = new LinkedHashSet<>(unrecovered);
    all.addAll(pending.keySet());
    all.addAll(flights.requests());
    return all;
  }

  private static WeirException clientClosed() {
    return new WeirException(
        ErrorCode.CLIENT_CLOSED, "the client was closed; a pending request may have been served");
  }

  /** Like {@code thenApply}, but does not wrap failures. */
  public static <A> CompletableFuture<A> mapped(
      CompletableFuture<Reply> outcome, Function<Reply, A> answerOf) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    CompletableFuture<Reply> unused =
        outcome.whenComplete((reply, failure) -> {
          if (failure != null) {
            answer.completeExceptionally(WeirException.of(failure));
            return;
          }
          try {
            answer.complete(answerOf.apply(reply));
          } catch (RuntimeException | Error e) {
            answer.completeExceptionally(WeirException.of(e));
          }
        });
    return answer;
  }

  public static <A extends Answer> Served<A> servedOf(Request<A> request, Reply reply) {
    Reply.Answered answered = (Reply.Answered) reply;
    return Served.of(request.answerType().cast(answered.answer()), answered.receipt());
  }
}

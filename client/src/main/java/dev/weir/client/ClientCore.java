package dev.weir.client;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * What drives a {@link WeirClient}, {@link Peers} and a {@link RegionLink} alike: the thread, what
 * it works on, and the way in for other threads. Safe for any thread.
 */
final class ClientCore {

  /** Ids of requests; those below are the connection's own, for HELLO. */
  private static final long FIRST_ID = 2;

  private final Ticker ticker;
  private final InFlightLimit limit;
  private final Timers timers;
  private final EventLoop loop;
  private final RequestDispatcher dispatcher;
  private final AtomicLong nextId = new AtomicLong(FIRST_ID);

  /**
   * Begins to connect, as soon as the ground gives the first turn.
   *
   * @param listener sees every frame of every node, within turns
   */
  ClientCore(CoreConfig config, Ground ground, BiConsumer<NodeAddress, ResponseFrame> listener) {
    this.ticker = ground.ticker();
    this.limit = new InFlightLimit(config.limits());
    this.timers = new Timers(ticker);
    this.loop = new EventLoop(ground, timers);
    this.dispatcher =
        new RequestDispatcher(config, loop, timers, ground.random(), listener, this::ended);
    loop.start(new Recovery(), dispatcher::close);
    loop.execute(dispatcher::start);
  }

  /** On its way in. */
  private record Submission(RequestDispatcher dispatcher, PendingRequest request)
      implements Runnable {
    @Override
    public void run() {
      if (request.isDone()) {
        request.notifyCaller();
      } else {
        dispatcher.accept(request);
      }
    }
  }

  /** What becomes of requests while turns fail. */
  private final class Recovery implements EventLoop.Recovery {

    @Override
    public void recover(Runnable failed) {
      dispatcher.renew(
          failed instanceof Submission submission
              ? Optional.of(submission.request)
              : Optional.empty());
    }

    /** Timers do not run then, and a turn may fail before it comes to new requests. */
    @Override
    public void expire(Collection<Runnable> waiting, Throwable cause) {
      dispatcher.held().forEach(request -> endIfLate(request, cause));
      waiting.removeIf(
          task -> task instanceof Submission submission && endIfLate(submission.request, cause));
    }

    /** Whether it is over, and its caller was told. */
    private boolean endIfLate(PendingRequest request, Throwable cause) {
      if (request.isDone()) {
        // What fails here may have failed when its caller was to be told.
        request.notifyCaller();
      } else if (request.deadline().hasPassed(ticker)) {
        if (request.release()) {
          ended(request);
        }
        request.fail(Failures.unableToWork(cause));
      }
      return request.isDone();
    }
  }

  /** As {@link #submit(Query, Deadline, Optional, Executor)}, to whichever node is best. */
  CompletableFuture<Reply> submit(Query query, Deadline deadline, Executor callbacks) {
    return submit(query, deadline, Optional.empty(), callbacks);
  }

  /**
   * Asks a node. Never blocks or throws.
   *
   * @param only the one node that it is for
   * @param callbacks completes the outcome, save for failures that are there at once
   */
  CompletableFuture<Reply> submit(
      Query query, Deadline deadline, Optional<NodeId> only, Executor callbacks) {
    try {
      if (deadline.hasPassed(ticker)) {
        throw new WeirException(
            ErrorCode.DEADLINE_EXCEEDED, "the deadline had passed before the request was sent");
      }
      PendingRequest request = errand(query, deadline, only, callbacks);
      limit.enter(request.size());
      request.markLimited();
      if (!loop.execute(new Submission(dispatcher, request))) {
        limit.leave(request.size());
        throw Failures.clientClosed();
      }
      return request.outcome();
    } catch (WeirException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Asks whichever node is best what the client itself needs to know: takes nothing from the limit
   * of requests, which is its user's.
   */
  CompletableFuture<Reply> submitAside(Query query, Deadline deadline, Executor callbacks) {
    PendingRequest request = errand(query, deadline, Optional.empty(), callbacks);
    return loop.execute(new Submission(dispatcher, request))
        ? request.outcome()
        : CompletableFuture.failedFuture(Failures.clientClosed());
  }

  private PendingRequest errand(
      Query query, Deadline deadline, Optional<NodeId> only, Executor callbacks) {
    return new PendingRequest(
        nextId.getAndIncrement(), query, deadline, only, callbacks, loop.spare());
  }

  private void ended(PendingRequest request) {
    if (request.isLimited()) {
      limit.leave(request.size());
    }
  }

  /** Has a task run in a turn; never, once the engine is closed. */
  void execute(Runnable task) {
    loop.execute(task);
  }

  /** Has a task run later. Within turns only. */
  void after(Duration delay, Runnable task) {
    timers.persistent(delay.toNanos(), task);
  }

  /** Learns who owns what, unless something newer is known. */
  void learn(RangeTable table) {
    loop.execute(() -> dispatcher.learn(table));
  }

  /** Other contacts take the place of those configured for the home region. */
  void contacts(List<NodeAddress> contacts) {
    loop.execute(() -> dispatcher.contacts(contacts));
  }

  /** As {@link RegionPools#states}. */
  List<RegionState> regions() {
    return dispatcher.regions();
  }

  /** Why a connection broke or could not be made, rather one to the home region. */
  Optional<WeirException> lastFailure() {
    return dispatcher.lastFailure();
  }

  /** As {@link RequestDispatcher#firstWelcome}. */
  CompletableFuture<Void> firstWelcome() {
    return dispatcher.firstWelcome();
  }

  /** What to say where no node can be reached. */
  WeirException notConnected() {
    return dispatcher.notConnected();
  }

  /** Requests under way. */
  int inFlight() {
    return limit.requests();
  }

  /** Whether this thread would wait for itself if it waited for an answer. */
  boolean mustNotWait() {
    return loop.mustNotWait();
  }

  /**
   * Fails what is under way with CLIENT_CLOSED, closes every connection and waits for the thread to
   * end, unless this is it. A second call does nothing.
   */
  void close() {
    loop.stop();
  }
}

package dev.weir.node.admission;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.admission.AdmissionEvents.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent requests of both ports to the local database. Excess requests queue, or are
 * refused at once if they would start too late.
 *
 * <pre>
 *   request ─► its partition has a place ─► its priority's queue ─► a slot is free ─► database
 *              PartitionShares              FairQueue               ConcurrencyLimit, Priority,
 *                  │                            │                   FailoverRamp
 *                  └───────► OVERLOADED ◄───────┘ it would start too late: ControlledDelay
 * </pre>
 *
 * <p>Higher priorities go first; within a priority, clients take turns. A request starts on the
 * thread that freed its slot. Thread-safe; the lock is held for about a microsecond.
 */
public final class AdmissionControl implements RequestHandler, SharedStage {

  /**
   * Queued requests are refused this long before they expire, so the refusal reaches the client.
   */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** Idle clients of a priority whose mean answer size is remembered. */
  private static final int MAX_IDLE = 1_024;

  /** Weight of the latest sample in the mean latency. */
  private static final double SMOOTHING = 0.05;

  private static final Priority[] PRIORITIES = Priority.values();

  private final RequestHandler next;
  private final int region;

  private final ConcurrencyLimit limit;
  private final RetryAfterHint retryAfterHint;
  private final Dependencies dependencies;

  /** Whether the current thread is inside {@link #dispatchAll}. */
  private final ThreadLocal<Boolean> dispatching = ThreadLocal.withInitial(() -> false);

  /** Guards the fields below. */
  private final Object lock = new Object();

  /** One per priority, tracking the queues of that priority and all higher ones. */
  private final List<ControlledDelay> delays = new ArrayList<>();

  private final FailoverRamp ramp = new FailoverRamp(Priority.OTHER_REGION.part());
  private final List<FairQueue> queues = new ArrayList<>();
  private final int[] byPriority = new int[PRIORITIES.length];
  private final QueueSpace space;
  private final PartitionShares partitions;
  private final StuckRequests stuck;
  private int inFlight;

  /** The mean latency of the database. */
  private double databaseNanos;

  /**
   * Clock, randomness and listener.
   *
   * @param random must be thread-safe
   */
  public record Dependencies(Ticker ticker, RandomGenerator random, AdmissionEvents events) {}

  /**
   * Creates the stage.
   *
   * @param region the local region's number, to keep cross-region reads out of latency samples
   * @param timeout the database's request timeout, from which the target latency is derived
   */
  public AdmissionControl(
      RequestHandler next,
      int region,
      AdmissionLimits limits,
      Duration timeout,
      Dependencies dependencies) {
    this.next = next;
    this.region = region;
    this.space = new QueueSpace(limits.inFlight());
    int min = limits.adaptive() ? limits.leastInFlight() : limits.inFlight();
    this.limit = new ConcurrencyLimit(min, limits.inFlight(), timeout);
    this.retryAfterHint = new RetryAfterHint(dependencies.random());
    this.dependencies = dependencies;
    long now = dependencies.ticker().nanos();
    this.partitions = new PartitionShares(limit, this::isContended, now);
    this.stuck = new StuckRequests(now);
    for (Priority _ : PRIORITIES) {
      queues.add(new FairQueue(limit, MAX_IDLE));
      delays.add(new ControlledDelay());
    }
  }

  /** Creates the stage for a CQL endpoint without a node. */
  public static AdmissionControl withoutNativePort(
      AdmissionLimits limits, Duration timeout, Dependencies dependencies) {
    RequestHandler none =
        new RequestHandler() {
          @Override
          public <A extends Answer> CompletionStage<Served<A>> handle(
              Request<A> request, Call call) {
            throw new IllegalStateException("there is no native port");
          }
        };
    return new AdmissionControl(none, 0, limits, timeout, dependencies);
  }

  /** The current concurrency limit. */
  public int limit() {
    return limit.now();
  }

  /** Requests in flight at the database. */
  public int count() {
    synchronized (lock) {
      return inFlight;
    }
  }

  public int count(Priority priority) {
    synchronized (lock) {
      return byPriority[priority.ordinal()];
    }
  }

  /** Requests that have a slot or wait for one. Those that wait for a place do not count. */
  public int wantedSlots() {
    synchronized (lock) {
      return inFlight + awaitingSlots();
    }
  }

  /** Queued requests. */
  public int waiting() {
    synchronized (lock) {
      return space.requests();
    }
  }

  public int waiting(Priority priority) {
    synchronized (lock) {
      return space.requests(priority);
    }
  }

  /** The fraction of requests refused over about the last half second. */
  public double pressure() {
    return retryAfterHint.pressure();
  }

  /** The fraction of the limit currently open to requests from remote regions. */
  public double ramp() {
    return ramp.share();
  }

  /** The partitions that were held back within a minute, most held first. */
  public List<HeldPartition> held() {
    synchronized (lock) {
      return partitions.report(dependencies.ticker().nanos());
    }
  }

  /**
   * Whether a request with this {@link Work#key} has recently waited for a place. Takes no lock.
   */
  public boolean isHeld(long key) {
    return partitions.isHeld(key);
  }

  /** Whether all recent requests had this key, as of the latest tick. Takes no lock. */
  public boolean isAlone(long key) {
    return partitions.isAlone(key);
  }

  /** The partitions' shares in memory. */
  int shares() {
    synchronized (lock) {
      return partitions.size();
    }
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    return Reply.future(reply ->
        run(
            new NativeWork<>(request, call),
            later -> later.await(() -> next.handle(request, call)),
            reply));
  }

  @Override
  public <T> void run(Work<T> work, Consumer<Reply<T>> rest, Reply<T> reply) {
    if (!work.isCounted()) {
      rest.accept(reply);
      return;
    }
    QueuedRequest<T> queued = new QueuedRequest<>(work, rest, reply);
    if (!work.isDryRun() && tryStart(queued)) {
      dispatch(queued);
      return;
    }
    work.onQueued();
    if (work.isDryRun()) {
      countOnly(queued);
      dispatch(queued);
    } else if (tryEnqueue(queued)) {
      dispatchAll();
    } else {
      refuse(queued);
    }
  }

  /** The request takes a place, even beyond its share, and no slot. */
  private void countOnly(QueuedRequest<?> request) {
    synchronized (lock) {
      long now = dependencies.ticker().nanos();
      partitions.onArrival(request, now);
      if (partitions.hold(request, now) != null) {
        dependencies.events().held();
      }
      partitions.onStart(request, now);
    }
  }

  /**
   * Refuses expired requests and fills slots that have opened over time. One thread calls this
   * every few milliseconds. Does not block.
   */
  public void tick() {
    List<QueuedRequest<?>> late = new ArrayList<>(0);
    synchronized (lock) {
      long now = dependencies.ticker().nanos();
      stuck.drain(now, isContended(), request -> freeSlot(request, 0));
      for (FairQueue queue : queues) {
        if (queue.size() > 0) {
          queue.removeExpired(now, LATE_NANOS, 0, late);
        }
      }
      for (QueuedRequest<?> request : late) {
        request.refusal = reason(request.priority);
        partitions.release(request, 0, now, this::awaitSlot);
      }
      for (QueuedRequest<?> request : partitions.tick(now, LATE_NANOS, this::awaitSlot)) {
        request.refusal = Reason.PARTITION;
        late.add(request);
      }
      late.forEach(space::remove);
    }
    late.forEach(this::refuse);
    dispatchAll();
  }

  /** Skips the queues while all are empty. They also bound a native client's pending results. */
  private boolean tryStart(QueuedRequest<?> request) {
    if (request.port == Port.NATIVE) {
      return false;
    }
    long now = dependencies.ticker().nanos();
    synchronized (lock) {
      if (!space.isEmpty()
          || !hasFreeSlot(request.priority, now)
          || !partitions.tryStart(request, now)) {
        return false;
      }
      takeSlot(request);
      return true;
    }
  }

  private void takeSlot(QueuedRequest<?> request) {
    request.inFlight = ++inFlight;
    byPriority[request.priority.ordinal()]++;
    stuck.onStart(request);
    retryAfterHint.record(request.startedNanos, true);
  }

  /** Returns false if the request would wait too long. */
  private boolean tryEnqueue(QueuedRequest<?> queued) {
    synchronized (lock) {
      long now = dependencies.ticker().nanos();
      partitions.onArrival(queued, now);
      PartitionQueue holding = partitions.hold(queued, now);
      return holding == null ? tryAwaitSlot(queued, now) : tryAwaitPlace(queued, holding, now);
    }
  }

  private boolean tryAwaitPlace(QueuedRequest<?> queued, PartitionQueue queue, long nowNanos) {
    dependencies.events().held();
    // One partition gets only a part of the reserve.
    boolean waits =
        queue.tryAdd(
            queued, nowNanos, ahead -> space.fits(queued, ahead * QueueSpace.RESERVED_ONE_IN));
    if (waits) {
      space.add(queued);
    } else {
      queued.refusal = Reason.PARTITION;
    }
    return waits;
  }

  private boolean tryAwaitSlot(QueuedRequest<?> queued, long nowNanos) {
    FairQueue queue = queues.get(queued.priority.ordinal());
    ControlledDelay delay = delays.get(queued.priority.ordinal());
    queued.queuedNanos = nowNanos;
    int ahead = queue.add(queued);
    for (int i = 0; i < queued.priority.ordinal(); i++) {
      ahead += queues.get(i).size();
    }
    boolean waits =
        (ahead == 0 && hasFreeSlot(queued.priority, nowNanos))
            || (space.fits(queued, ahead)
                && delay.mayWait(nowNanos, ahead, queued.leftNanos(nowNanos)));
    if (waits) {
      space.add(queued);
    } else {
      queue.withdraw(queued);
      delay.refused();
      queued.refusal = reason(queued.priority);
    }
    return waits;
  }

  /** Queues a request that has waited for its place. */
  private void awaitSlot(QueuedRequest<?> placed) {
    queues.get(placed.priority.ordinal()).add(placed);
  }

  private boolean isContended() {
    return inFlight + awaitingSlots() > limit.now();
  }

  private int awaitingSlots() {
    int requests = 0;
    for (FairQueue queue : queues) {
      requests += queue.size();
    }
    return requests;
  }

  private boolean hasFreeSlot(Priority priority, long nowNanos) {
    int most = limit.now();
    return inFlight < priority.partOf(most)
        && (priority != Priority.OTHER_REGION
            || ramp.admits(nowNanos, byPriority[priority.ordinal()], most));
  }

  /**
   * Starts requests while slots are free. A request that completes synchronously may re-enter this
   * method. The outer loop then continues the work, which keeps the stack flat.
   */
  private void dispatchAll() {
    if (dispatching.get()) {
      return;
    }
    dispatching.set(true);
    try {
      for (QueuedRequest<?> first = first(); first != null; first = first()) {
        if (first.refusal != null) {
          refuse(first);
        } else {
          dispatch(first);
        }
      }
    } finally {
      dispatching.set(false);
    }
  }

  /** Dequeues the next request; null if none is ready or no slot is free. */
  private @Nullable QueuedRequest<?> first() {
    synchronized (lock) {
      long now = dependencies.ticker().nanos();
      for (Priority priority : PRIORITIES) {
        FairQueue queue = queues.get(priority.ordinal());
        while (queue.isReady() && hasFreeSlot(priority, now)) {
          QueuedRequest<?> first = next(queue, now);
          if (first != null) {
            return first;
          }
        }
      }
      int ahead = 0;
      for (int i = 0; i < PRIORITIES.length; i++) {
        ahead += queues.get(i).size();
        delays.get(i).waiting(now, ahead);
      }
      return null;
    }
  }

  /** Returns null if the next request moves to its partition's queue, whose share has filled. */
  private @Nullable QueuedRequest<?> next(FairQueue queue, long nowNanos) {
    QueuedRequest<?> first = queue.peek();
    space.remove(first);
    PartitionQueue holding = partitions.hold(first, nowNanos);
    if (holding != null) {
      queue.skip();
      return tryAwaitPlace(first, holding, nowNanos) ? null : first;
    }
    int priority = first.priority.ordinal();
    if (!delays.get(priority).isInTime(first, nowNanos, databaseNanos)
        || (first.heldBy != null && first.leftNanos(nowNanos) <= 0)) {
      queue.skip();
      first.refusal = first.heldBy == null ? Reason.LIMIT : Reason.PARTITION;
      partitions.release(first, 0, nowNanos, this::awaitSlot);
      return first;
    }
    for (int i = priority; i < PRIORITIES.length; i++) {
      delays.get(i).dequeued(nowNanos);
    }
    first.tookTurn = true;
    partitions.onStart(first, nowNanos);
    takeSlot(first);
    return queue.next();
  }

  private <T> void dispatch(QueuedRequest<T> queued) {

    queued.work.onStarted(queued.startedNanos);
    queued.rest.accept((answer, failure) -> {
      // Only the queues ask for the size.
      ended(
          queued,
          answer != null && queued.tookTurn ? queued.bytes + queued.work.bytesOf(answer) : 0,
          failure);
      queued.reply.accept(answer, failure);
    });
  }

  private void ended(QueuedRequest<?> queued, long bytes, @Nullable Throwable failure) {
    long nowNanos = dependencies.ticker().nanos();
    long startedNanos = queued.startedNanos + queued.work.wastedNanos(queued.startedNanos);
    long tookNanos = (nowNanos - startedNanos) / queued.roundTrips;
    boolean moves = Work.MOVES.equals(failure);
    boolean measured = !moves && queued.work.isMeasured(region);
    boolean othersWait;
    synchronized (lock) {
      int count = queued.inFlight;
      queued.startedNanos = startedNanos;
      stuck.onEnd(queued, nowNanos, failure == null);
      freeSlot(queued, bytes);
      if (!moves) {
        partitions.sample(queued, nowNanos, failure == null);
      }
      partitions.release(queued, bytes, nowNanos, this::awaitSlot);
      if (measured && count > 0) {
        databaseNanos += SMOOTHING * (tookNanos - databaseNanos);
        updateLimit(nowNanos, tookNanos, count, failure);
      }
      othersWait = !space.isEmpty();
    }

    if (othersWait) {
      dispatchAll();
    }
  }

  private void freeSlot(QueuedRequest<?> request, long bytes) {
    if (request.inFlight > 0) {
      request.inFlight = 0;
      inFlight--;
      byPriority[request.priority.ordinal()]--;
      if (request.tookTurn) {
        queues.get(request.priority.ordinal()).ended(request, bytes);
      }
    }
  }

  private void updateLimit(long nowNanos, long tookNanos, int count, @Nullable Throwable failure) {
    if (failure == null) {
      limit.answered(nowNanos, tookNanos, count);
      return;
    }
    switch (WeirException.of(failure).code()) {
      case DEADLINE_EXCEEDED, UNAVAILABLE, OUTCOME_UNKNOWN ->
          limit.unanswered(nowNanos, tookNanos, count);
      default -> {}
    }
  }

  private void refuse(QueuedRequest<?> queued) {
    synchronized (lock) {
      retryAfterHint.record(dependencies.ticker().nanos(), false);
    }
    Reason reason = Objects.requireNonNull(queued.refusal);
    dependencies.events().refused(queued.priority, reason);
    String cause =
        reason != Reason.PARTITION
            ? "the database's concurrency limit is " + limit.now()
            : (queued.port == Port.NATIVE ? "channel " + queued.work.name() : "the partition")
                + " uses its whole share of the database";
    queued.reply.accept(
        null,
        new WeirException(
            ErrorCode.OVERLOADED,
            "admission control: " + cause + ", and the queue is too long",
            retryAfterHint.hint()));
  }

  /** Why requests of this priority are queueing. */
  private Reason reason(Priority priority) {
    int most = limit.now();
    if (inFlight >= most) {
      return Reason.LIMIT;
    }
    if (inFlight >= priority.partOf(most)) {
      return Reason.PART;
    }
    return priority == Priority.OTHER_REGION ? Reason.RAMP : Reason.CLIENT;
  }
}

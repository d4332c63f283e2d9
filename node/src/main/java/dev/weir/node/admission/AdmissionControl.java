package dev.weir.node.admission;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Durability;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.admission.AdmissionEvents.Reason;
import dev.weir.node.foundation.requests.QueuedCaller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Limits concurrent requests to the local database. Excess requests queue, or are refused at once
 * if they would start too late.
 *
 * <pre>
 *   request ─► may it wait? ─► its priority's queue ─► a slot is free ─► database
 *              ControlledDelay  FairQueue              ConcurrencyLimit, Priority, FailoverRamp
 *                  │                │
 *                  └─► OVERLOADED ◄─┘ no time is left
 * </pre>
 *
 * <p>Higher priorities go first; within a priority, clients take turns. A request starts on the
 * thread that freed its slot. Thread-safe; the lock is held for about a microsecond.
 */
public final class AdmissionControl implements RequestHandler {

  /**
   * Queued requests are refused this long before they expire, so the refusal reaches the client.
   */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** The fraction of the queue reserved for clients with few requests. */
  private static final int RESERVED_ONE_IN = 8;

  private static final Priority[] PRIORITIES = Priority.values();

  private final RequestHandler next;
  private final int region;
  private final int maxWaiting;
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
  private int inFlight;
  private int waiting;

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
    this.maxWaiting = limits.inFlight();
    int min = limits.adaptive() ? limits.leastInFlight() : limits.inFlight();
    this.limit = new ConcurrencyLimit(min, limits.inFlight(), timeout);
    this.retryAfterHint = new RetryAfterHint(dependencies.random());
    this.dependencies = dependencies;
    for (Priority _ : PRIORITIES) {
      queues.add(new FairQueue(limit));
      delays.add(new ControlledDelay());
    }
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

  /** Queued requests. */
  public int waiting() {
    synchronized (lock) {
      return waiting;
    }
  }

  public int waiting(Priority priority) {
    synchronized (lock) {
      return queues.get(priority.ordinal()).size();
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

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    QueuedRequest<A> queued = new QueuedRequest<>(request, call);
    QueuedCaller.onQueued(call.caller());
    if (tryEnqueue(queued)) {
      dispatchAll();
    } else {
      refuse(queued);
    }
    return queued;
  }

  /**
   * Refuses expired requests and fills slots that have opened over time. One thread calls this
   * every few milliseconds. Does not block.
   */
  public void tick() {
    List<QueuedRequest<?>> late = new ArrayList<>(0);
    synchronized (lock) {
      if (waiting == 0) {
        return;
      }
      long now = dependencies.ticker().nanos();
      queues.forEach(queue -> queue.removeExpired(now, LATE_NANOS, late));
      waiting -= late.size();
    }
    late.forEach(this::refuse);
    dispatchAll();
  }

  /** Returns false if the request would wait too long. */
  private boolean tryEnqueue(QueuedRequest<?> queued) {
    synchronized (lock) {
      long now = dependencies.ticker().nanos();
      FairQueue queue = queues.get(queued.priority.ordinal());
      int ahead = queue.add(queued);
      for (int i = 0; i < queued.priority.ordinal(); i++) {
        ahead += queues.get(i).size();
      }
      boolean mayWait =
          ahead == 0 && hasFreeSlot(queued.priority, now)
              || hasQueueSpace(ahead)
                  && queue.hasMemoryFor(queued)
                  && delays
                      .get(queued.priority.ordinal())
                      .mayWait(now, ahead, queued.leftNanos(now));
      if (mayWait) {
        waiting++;
      } else {
        queue.withdraw(queued);
      }
      return mayWait;
    }
  }

  /** The reserve is for requests near the front, which come from clients with few requests. */
  private boolean hasQueueSpace(int ahead) {
    int reserved = maxWaiting / RESERVED_ONE_IN;
    return waiting < (ahead < reserved ? maxWaiting : maxWaiting - reserved);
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
        if (first.late) {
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
        if (queue.isReady() && hasFreeSlot(priority, now)) {
          return next(queue, now);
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

  private QueuedRequest<?> next(FairQueue queue, long nowNanos) {
    QueuedRequest<?> first = queue.next();
    waiting--;
    int priority = first.priority.ordinal();
    first.late = !delays.get(priority).isInTime(first.leftNanos(nowNanos));
    if (first.late) {
      queue.ended(first, 0);
    } else {
      delays.subList(priority, delays.size()).forEach(delay -> delay.dequeued(nowNanos));
      first.inFlight = ++inFlight;
      byPriority[first.priority.ordinal()]++;
    }
    return first;
  }

  private <A extends Answer> void dispatch(QueuedRequest<A> queued) {
    long begunNanos = dependencies.ticker().nanos();
    retryAfterHint.record(begunNanos, true);
    QueuedCaller.onStarted(queued.call.caller(), begunNanos);
    CompletableFuture<Served<A>> answer = callNext(queued).toCompletableFuture();
    var _ =
        answer.whenComplete((served, failure) -> {
          ended(queued, begunNanos, served, failure);
          dispatchAll();
          if (failure == null) {
            queued.complete(served);
          } else {
            queued.completeExceptionally(failure);
          }
        });
  }

  private <A extends Answer> CompletionStage<Served<A>> callNext(QueuedRequest<A> queued) {
    try {
      return next.handle(queued.request, queued.call);
    } catch (RuntimeException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private void ended(
      QueuedRequest<?> queued,
      long begunNanos,
      @Nullable Served<?> served,
      @Nullable Throwable failure) {
    long nowNanos = dependencies.ticker().nanos();
    long bytes = served == null ? 0 : queued.bytes + SizeEstimate.of(served.answer());
    boolean measured = isMeasured(queued.request, queued.call);
    synchronized (lock) {
      inFlight--;
      byPriority[queued.priority.ordinal()]--;
      queues.get(queued.priority.ordinal()).ended(queued, bytes);
      if (measured) {
        delays.forEach(delay -> delay.answered(nowNanos - begunNanos));
      }
    }
    if (measured) {
      updateLimit(nowNanos, nowNanos - begunNanos, queued.inFlight, failure);
    }
  }

  /**
   * Whether the request's latency reflects database load rather than its size or remote regions.
   */
  private boolean isMeasured(Request<?> request, Call call) {
    return !request.isBulk()
        && call.level() != ReadLevel.STRONG
        && (call.level() == ReadLevel.EVENTUAL || call.tokens().outside(region).isEmpty())
        && call.durability().filter(Durability.EVERY_REGION::equals).isEmpty();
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
    retryAfterHint.record(dependencies.ticker().nanos(), false);
    dependencies.events().refused(queued.priority, reason(queued.priority));
    queued.completeExceptionally(
        new WeirException(
            ErrorCode.OVERLOADED,
            "admission control: the database's concurrency limit is %d, and the queue is too long"
                .formatted(limit.now()),
            retryAfterHint.hint()));
  }

  /** Why requests of this priority are queueing. */
  private Reason reason(Priority priority) {
    synchronized (lock) {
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
}

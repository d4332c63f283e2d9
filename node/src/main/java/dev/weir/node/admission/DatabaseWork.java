package dev.weir.node.admission;

import dev.weir.messages.Answer;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Call;
import dev.weir.messages.Channels;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Durability;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportInto;
import dev.weir.messages.NameChannels;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.Room;
import dev.weir.messages.Served;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.admission.AdmissionEvents.Reason;
import dev.weir.node.budget.QueuedCaller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Gives this region's database no more at once than it can take. What comes beyond that waits for
 * its turn, or is refused at once if its turn would come too late.
 *
 * <pre>
 *   request ─► may it wait? ─► its priority's queue ─► a place is free ─► database
 *              ControlledDelay  FairQueue               AdaptiveLimit, Priority, Ramp
 *                  │                │
 *                  └─► OVERLOADED ◄─┘ no time is left
 * </pre>
 *
 * <p>The most precious priority is first; within one, clients take turns. A request begins on the
 * thread that made its place free. Any thread; a lock guards the queues for about a microsecond.
 */
public final class DatabaseWork implements Room {

  /** Refused this long before nobody waits any more, so that the client hears of it. */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** One in so many places of the queue is closed to clients that fill the others. */
  private static final int RESERVED_ONE_IN = 8;

  private static final Priority[] PRIORITIES = Priority.values();

  private final Room next;
  private final int region;
  private final int mostWaiting;
  private final WorkLimit limit;
  private final BackOff backOff;
  private final Means means;

  /** Whether this thread gives places away. */
  private final ThreadLocal<Boolean> beginning = ThreadLocal.withInitial(() -> false);

  /** Guards what follows. */
  private final Object lock = new Object();

  /** Of each priority, by the requests that it waits for: its own and the more precious ones. */
  private final List<ControlledDelay> delays = new ArrayList<>();

  private final Ramp ramp = new Ramp(Priority.OTHER_REGION.part());
  private final List<FairQueue> queues = new ArrayList<>();
  private final int[] byPriority = new int[PRIORITIES.length];
  private int underWay;
  private int waiting;

  /**
   * Time and chance, and who is told.
   *
   * @param random for any thread
   */
  public record Means(Ticker ticker, RandomGenerator random, AdmissionEvents events) {}

  /**
   * A room before {@code next}.
   *
   * @param region the number of this region: reads of sessions that have seen another one ask that,
   *     too, and are not measured
   * @param timeout after which the database is not waited for: the measure of what is slow
   */
  public DatabaseWork(
      Room next, int region, AdmissionLimits limits, Duration timeout, Means means) {
    this.next = next;
    this.region = region;
    this.mostWaiting = limits.inFlight();
    this.limit =
        limits.adaptive()
            ? new AdaptiveLimit(limits.leastInFlight(), limits.inFlight(), timeout)
            : new WorkLimit.Fixed(limits.inFlight());
    this.backOff = new BackOff(means.random());
    this.means = means;
    for (Priority _ : PRIORITIES) {
      queues.add(new FairQueue(limit));
      delays.add(new ControlledDelay());
    }
  }

  /** Requests that may be at the database now. */
  public int limit() {
    return limit.now();
  }

  /** Requests at the database now. */
  public int count() {
    synchronized (lock) {
      return underWay;
    }
  }

  /** Of these, of this priority. */
  public int count(Priority priority) {
    synchronized (lock) {
      return byPriority[priority.ordinal()];
    }
  }

  /** Requests that wait for their turn. */
  public int waiting() {
    synchronized (lock) {
      return waiting;
    }
  }

  /** Of these, of this priority. */
  public int waiting(Priority priority) {
    synchronized (lock) {
      return queues.get(priority.ordinal()).size();
    }
  }

  /** The part of the latest requests that was refused, 0 to 1, over about half a second. */
  public double pressure() {
    return backOff.pressure();
  }

  /** The part of the limit that requests of other regions may take now, above 0 and up to 1. */
  public double ramp() {
    return ramp.share();
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> pass(Request<A> request, Call call) {
    QueuedRequest<A> queued = new QueuedRequest<>(request, call);
    QueuedCaller.waits(call.caller());
    if (enter(queued)) {
      beginAll();
    } else {
      refuse(queued);
    }
    return queued;
  }

  /**
   * Refuses requests that have waited until no time is left, and begins others in places that time
   * alone has made free. To be called every few milliseconds by one thread; does not block.
   */
  public void keepTime() {
    List<QueuedRequest<?>> late = new ArrayList<>(0);
    synchronized (lock) {
      if (waiting == 0) {
        return;
      }
      long now = means.ticker().nanos();
      queues.forEach(queue -> queue.takeLate(now, LATE_NANOS, late));
      waiting -= late.size();
    }
    late.forEach(this::refuse);
    beginAll();
  }

  /** Whether the request is in its queue now; else it would wait for too long. */
  private boolean enter(QueuedRequest<?> queued) {
    synchronized (lock) {
      long now = means.ticker().nanos();
      FairQueue queue = queues.get(queued.priority.ordinal());
      int ahead = queue.add(queued);
      for (int i = 0; i < queued.priority.ordinal(); i++) {
        ahead += queues.get(i).size();
      }
      boolean mayWait =
          ahead == 0 && isFree(queued.priority, now)
              || hasRoom(ahead)
                  && queue.bears(queued)
                  && delays
                      .get(queued.priority.ordinal())
                      .mayWait(now, ahead, queued.leftNanos(now));
      if (mayWait) {
        waiting++;
      } else {
        queue.takeBack(queued);
      }
      return mayWait;
    }
  }

  /**
   * The last part of the queue is for requests whose turn is near: their clients ask for little.
   */
  private boolean hasRoom(int ahead) {
    int reserved = mostWaiting / RESERVED_ONE_IN;
    return waiting < (ahead < reserved ? mostWaiting : mostWaiting - reserved);
  }

  private boolean isFree(Priority priority, long nowNanos) {
    int most = limit.now();
    return underWay < priority.partOf(most)
        && (priority != Priority.OTHER_REGION
            || ramp.admits(nowNanos, byPriority[priority.ordinal()], most));
  }

  /**
   * Begins requests while places are free. If one ends at once, what its end sets off may come back
   * here: the loop that is under way on this thread then goes on, so that the stack stays flat.
   */
  private void beginAll() {
    if (beginning.get()) {
      return;
    }
    beginning.set(true);
    try {
      for (QueuedRequest<?> first = first(); first != null; first = first()) {
        if (first.late) {
          refuse(first);
        } else {
          begin(first);
        }
      }
    } finally {
      beginning.set(false);
    }
  }

  /** Takes the request whose turn it is; null if there is none, or no place for it. */
  private @Nullable QueuedRequest<?> first() {
    synchronized (lock) {
      long now = means.ticker().nanos();
      for (Priority priority : PRIORITIES) {
        FairQueue queue = queues.get(priority.ordinal());
        if (queue.isReady() && isFree(priority, now)) {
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
      delays.subList(priority, delays.size()).forEach(delay -> delay.turn(nowNanos));
      first.underWay = ++underWay;
      byPriority[first.priority.ordinal()]++;
    }
    return first;
  }

  private <A extends Answer> void begin(QueuedRequest<A> queued) {
    long begunNanos = means.ticker().nanos();
    backOff.decided(begunNanos, true);
    QueuedCaller.begins(queued.call.caller(), begunNanos);
    CompletableFuture<Served<A>> answer = ask(queued).toCompletableFuture();
    var _ =
        answer.whenComplete((served, failure) -> {
          ended(queued, begunNanos, served, failure);
          beginAll();
          if (failure == null) {
            queued.complete(served);
          } else {
            queued.completeExceptionally(failure);
          }
        });
  }

  private <A extends Answer> CompletionStage<Served<A>> ask(QueuedRequest<A> queued) {
    try {
      return next.pass(queued.request, queued.call);
    } catch (RuntimeException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private void ended(
      QueuedRequest<?> queued,
      long begunNanos,
      @Nullable Served<?> served,
      @Nullable Throwable failure) {
    long nowNanos = means.ticker().nanos();
    long bytes = served == null ? 0 : queued.bytes + Bytes.of(served.answer());
    boolean measured = isMeasured(queued.request, queued.call);
    synchronized (lock) {
      underWay--;
      byPriority[queued.priority.ordinal()]--;
      queues.get(queued.priority.ordinal()).ended(queued, bytes);
      if (measured) {
        delays.forEach(delay -> delay.answered(nowNanos - begunNanos));
      }
    }
    if (measured) {
      learn(nowNanos, nowNanos - begunNanos, queued.underWay, failure);
    }
  }

  /** Whether a request takes long only if the database is busy: not by its size or way. */
  private boolean isMeasured(Request<?> request, Call call) {
    return !(request instanceof Channels
            || request instanceof AppendAll
            || request instanceof DeleteBulk
            || request instanceof ImportInto
            || request instanceof ImportChannels
            || request instanceof NameChannels
            || request instanceof GetChannelNames)
        && call.level() != ReadLevel.STRONG
        && (call.level() == ReadLevel.EVENTUAL || call.tokens().outside(region).isEmpty())
        && call.durability().filter(Durability.EVERY_REGION::equals).isEmpty();
  }

  private void learn(long nowNanos, long tookNanos, int count, @Nullable Throwable failure) {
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
    backOff.decided(means.ticker().nanos(), false);
    means.events().refused(queued.priority, reason(queued.priority));
    queued.completeExceptionally(
        new WeirException(
            ErrorCode.OVERLOADED,
            "the database takes %d requests at once now, and too many wait for their turn"
                .formatted(limit.now()),
            backOff.hint()));
  }

  /** Why a request of this priority waits. */
  private Reason reason(Priority priority) {
    synchronized (lock) {
      int most = limit.now();
      if (underWay >= most) {
        return Reason.LIMIT;
      }
      if (underWay >= priority.partOf(most)) {
        return Reason.PART;
      }
      return priority == Priority.OTHER_REGION ? Reason.RAMP : Reason.CLIENT;
    }
  }
}

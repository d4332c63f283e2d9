package dev.weir.node.foundation.eventloops;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the request pipeline's timeouts. It ticks every {@link #TICK} while anything waits, and
 * otherwise sleeps until the next periodic task. A request of Weir's own protocol ends the sleep.
 * The timer also ends the periods of the node's {@link Activity}, and ticks rarely on an idle node.
 *
 * <p>No request is overlooked. A request enters its stage, then sets {@code USED}. The timer clears
 * {@code USED}, then asks the stages, and sleeps only if {@code USED} is still clear. So the timer
 * sees the request, or the request sees the sleep.
 *
 * <p>Thread-safe. Under load a request costs one volatile read.
 */
public final class PipelineTimer implements AutoCloseable {

  /** The precision of all timeouts in the pipeline. */
  public static final Duration TICK = Duration.ofMillis(20);

  /** The precision of the tasks that run once a second. */
  static final Duration MAX_SLEEP = Duration.ofMillis(250);

  private static final Logger log = LoggerFactory.getLogger(PipelineTimer.class);

  private enum State {
    /** A request has arrived since the last tick. */
    USED,
    UNUSED,
    ASLEEP
  }

  private final ScheduledExecutorService thread;
  private final List<Runnable> ticks;
  private final LongSupplier idleNanos;
  private final Activity activity;
  private final AtomicReference<State> state = new AtomicReference<>(State.UNUSED);

  /** Counts the ticks, so that the alarm of an ended sleep does nothing. Timer thread only. */
  private long round;

  private PipelineTimer(
      ScheduledExecutorService thread,
      List<Runnable> ticks,
      LongSupplier idleNanos,
      Activity activity) {
    this.thread = thread;
    this.ticks = List.copyOf(ticks);
    this.idleNanos = idleNanos;
    this.activity = activity;
  }

  /**
   * Starts ticking.
   *
   * @param thread runs one task at a time; {@link #close} shuts it down
   * @param idleNanos how long the ticks have nothing to do unless a request arrives
   */
  public static PipelineTimer start(
      ScheduledExecutorService thread,
      List<Runnable> ticks,
      LongSupplier idleNanos,
      Activity activity) {
    PipelineTimer timer = new PipelineTimer(thread, ticks, idleNanos, activity);
    activity.onWake(timer::used);
    PeriodicTask.schedule(thread, Activity.PERIOD, Activity.PERIOD, activity::endPeriod);
    timer.schedule(timer::tick, TICK.toNanos());
    return timer;
  }

  /** Call after a request has entered the pipeline. */
  public void used() {
    if (state.get() != State.USED && state.getAndSet(State.USED) == State.ASLEEP) {
      schedule(this::tick, TICK.toNanos());
    }
  }

  private void tick() {
    long current = ++round;
    boolean wasUsed = state.getAndSet(State.UNUSED) == State.USED;
    ticks.forEach(PipelineTimer::run);
    long sleepNanos = wasUsed ? 0 : sleepNanos();
    if (sleepNanos > TICK.toNanos() && state.compareAndSet(State.UNUSED, State.ASLEEP)) {
      schedule(() -> wake(current), sleepNanos);
    } else {
      schedule(this::tick, TICK.toNanos());
    }
  }

  private long sleepNanos() {
    return activity.isIdle()
        ? Activity.IDLE_POLL.toNanos()
        : Math.min(idleNanos.getAsLong(), MAX_SLEEP.toNanos());
  }

  /** The thread that leaves {@code ASLEEP} owns the next tick, so only one is ever scheduled. */
  private void wake(long sleptAfter) {
    if (round == sleptAfter && state.compareAndSet(State.ASLEEP, State.UNUSED)) {
      tick();
    }
  }

  /** Catches exceptions, because one would end the ticks. */
  private static void run(Runnable tick) {
    try {
      tick.run();
    } catch (RuntimeException e) {
      log.error("a timer task of the request pipeline failed", e);
    }
  }

  private void schedule(Runnable task, long delayNanos) {
    try {
      var _ = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException _) {
      // The pipeline is closed.
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}

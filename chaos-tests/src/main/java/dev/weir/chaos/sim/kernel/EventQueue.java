package dev.weir.chaos.sim.kernel;

import dev.weir.messages.Ticker;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The virtual clock and event queue of a run. Events run in time order, and ties in scheduling
 * order. Running an event takes no virtual time.
 */
public final class EventQueue {

  private final Consumer<Throwable> failures;
  private final Queue<ScheduledEvent> queue = new PriorityQueue<>(ScheduledEvent::compare);
  private long now;
  private long count;

  /**
   * Creates an empty queue at time zero.
   *
   * @param failures receives exceptions thrown by tasks; the run continues
   */
  public EventQueue(Consumer<Throwable> failures) {
    this.failures = failures;
  }

  /** Nanoseconds since the run began. */
  public long nanos() {
    return now;
  }

  /** A ticker with origin zero, unlike the tickers of most hosts. */
  public Ticker ticker() {
    return this::nanos;
  }

  /** Schedules a task that belongs to no host. */
  public ScheduledEvent after(long delayNanos, Runnable task) {
    return add(delayNanos, null, false, task);
  }

  ScheduledEvent add(long delayNanos, @Nullable SimHost host, boolean timer, Runnable task) {
    ScheduledEvent event =
        new ScheduledEvent(now + Math.max(0, delayNanos), count++, host, timer, task);
    queue.add(event);
    return event;
  }

  /** Runs all events up to {@code nanos} and advances the clock to it. */
  public void runUntil(long nanos) {
    while (hasEventBy(nanos)) {
      step();
    }
    now = Math.max(now, nanos);
  }

  /**
   * Runs events until the condition holds or the time is reached.
   *
   * @return whether the condition holds
   */
  public boolean runUntil(BooleanSupplier reached, long nanos) {
    while (!reached.getAsBoolean()) {
      if (!hasEventBy(nanos)) {
        now = Math.max(now, nanos);
        return reached.getAsBoolean();
      }
      step();
    }
    return true;
  }

  private boolean hasEventBy(long nanos) {
    return !queue.isEmpty() && queue.element().nanos <= nanos;
  }

  private void step() {
    ScheduledEvent next = queue.remove();
    if (!next.isPending()) {
      return;
    }
    now = Math.max(now, next.nanos);
    if (next.host == null) {
      perform(next);
    } else {
      next.host.dispatch(next);
    }
  }

  void perform(ScheduledEvent due) {
    try {
      due.run();
    } catch (RuntimeException | StackOverflowError | AssertionError e) {
      failures.accept(e);
    }
  }
}

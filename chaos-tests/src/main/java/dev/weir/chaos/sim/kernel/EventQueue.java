package dev.weir.chaos.sim.kernel;

import dev.weir.messages.Ticker;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The virtual clock and event queue of a run. Events run in time order, and ties in scheduling
 * order. Running an event takes no virtual time.
 */
public final class EventQueue {

  private static final int INITIAL = 1_024;

  private final Consumer<Throwable> failures;
  private ScheduledEvent[] heap = new ScheduledEvent[INITIAL];
  private int size;
  private long now;
  private long count;
  private long ran;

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

  /** How many tasks have run. */
  public long ran() {
    return ran;
  }

  /** Schedules a task that belongs to no host. */
  public ScheduledEvent after(long delayNanos, Runnable task) {
    return add(delayNanos, null, false, task);
  }

  ScheduledEvent add(long delayNanos, @Nullable SimHost host, boolean timer, Runnable task) {
    ScheduledEvent event =
        new ScheduledEvent(now + Math.max(0, delayNanos), count++, host, timer, task);
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, 2 * size);
    }
    siftUp(size++, event);
    return event;
  }

  /** Runs all events up to {@code nanos} and advances the clock to it. */
  public void runUntil(long nanos) {
    while (size > 0 && heap[0].nanos <= nanos) {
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
      if (size == 0 || heap[0].nanos > nanos) {
        now = Math.max(now, nanos);
        return reached.getAsBoolean();
      }
      step();
    }
    return true;
  }

  private void step() {
    ScheduledEvent next = poll();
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
    ran++;
    try {
      due.run();
    } catch (RuntimeException | StackOverflowError | AssertionError e) {
      failures.accept(e);
    }
  }

  private ScheduledEvent poll() {
    ScheduledEvent first = heap[0];
    ScheduledEvent last = heap[--size];
    if (size > 0) {
      siftDown(last);
    }
    return first;
  }

  private void siftUp(int from, ScheduledEvent event) {
    int at = from;
    while (at > 0) {
      int parent = (at - 1) >>> 1;
      if (!event.isBefore(heap[parent])) {
        break;
      }
      heap[at] = heap[parent];
      at = parent;
    }
    heap[at] = event;
  }

  private void siftDown(ScheduledEvent event) {
    int at = 0;
    while (2 * at + 1 < size) {
      int child = 2 * at + 1;
      if (child + 1 < size && heap[child + 1].isBefore(heap[child])) {
        child++;
      }
      if (!heap[child].isBefore(event)) {
        break;
      }
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = event;
  }
}

package dev.weir.client.transport;

import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * The event loop's timers. Uses a tree instead of a heap, because almost every deadline timer is
 * cancelled. Event loop only.
 */
public final class Timers {

  /** A scheduled task. {@code number} orders timers with the same time. */
  record Timer(long atNanos, long number, Runnable task) {}

  private static final Comparator<Timer> ORDER =
      (one, other) -> {
        long ahead = one.atNanos - other.atNanos;
        return ahead != 0 ? Long.signum(ahead) : Long.compare(one.number, other.number);
      };

  private final Ticker ticker;
  private final List<Timer> persistent = new ArrayList<>();
  private TreeSet<Timer> pending = new TreeSet<>(ORDER);
  private long count;

  Timers(Ticker ticker) {
    this.ticker = ticker;
  }

  long nowNanos() {
    return ticker.nanos();
  }

  /** Schedules {@code task} for a ticker time. */
  Timer at(long atNanos, Runnable task) {
    Timer timer = new Timer(atNanos, count++, task);
    pending.add(timer);
    return timer;
  }

  Timer after(long delayNanos, Runnable task) {
    return at(ticker.nanos() + delayNanos, task);
  }

  /** As {@link #after}, but the timer survives {@link #reset}. */
  public void afterPersistently(Duration delay, Runnable task) {
    persistent.add(after(delay.toNanos(), task));
  }

  /** Drops all timers except the persistent ones, when the event loop restarts after a failure. */
  void reset() {
    TreeSet<Timer> kept = new TreeSet<>(ORDER);
    kept.addAll(persistent);
    pending = kept;
  }

  /** Does nothing if the timer has run or was cancelled. */
  void cancel(Timer timer) {
    pending.remove(timer);
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** The time until the first timer, 0 or more. There must be a timer. */
  long leftNanos() {
    return Math.max(0, pending.first().atNanos - ticker.nanos());
  }

  void runDue() {
    long now = ticker.nanos();
    while (!pending.isEmpty() && pending.first().atNanos - now <= 0) {
      Timer due = pending.pollFirst();
      if (!persistent.isEmpty()) {
        persistent.remove(due);
      }
      due.task.run();
    }
  }
}

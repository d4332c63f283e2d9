package dev.weir.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/** A manual clock with an event queue and a trace. */
final class VirtualTime {

  private record Event(long atNanos, long number, Runnable task) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::number));
  private final List<String> trace = new ArrayList<>();
  private long nowNanos;
  private long count;

  long nowNanos() {
    return nowNanos;
  }

  long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos);
  }

  /** Schedules a task. Tasks with the same time run in scheduling order. */
  void after(long delayNanos, Runnable task) {
    events.add(new Event(nowNanos + delayNanos, count++, task));
  }

  void after(Duration delay, Runnable task) {
    after(delay.toNanos(), task);
  }

  /** Advances the clock and runs the due tasks. */
  void advance(Duration time) {
    long endNanos = nowNanos + time.toNanos();
    while (!events.isEmpty() && events.peek().atNanos <= endNanos) {
      Event next = events.remove();
      nowNanos = next.atNanos;
      next.task.run();
    }
    nowNanos = endNanos;
  }

  void passMillis(long millis) {
    advance(Duration.ofMillis(millis));
  }

  /** Adds a timestamped entry to the trace. */
  void note(String what) {
    trace.add(nowNanos + " " + what);
  }

  List<String> trace() {
    return trace;
  }
}

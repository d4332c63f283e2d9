package dev.weir.node.foundation.eventloops;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats a task with a pause that depends on the work at hand. New work ends the pause by {@link
 * #wake}. A task that throws is logged, and runs again. Thread-safe.
 */
public final class AdaptiveTimer implements AutoCloseable {

  private final ScheduledExecutorService thread;
  private final Runnable task;
  private final Supplier<Duration> pause;
  private volatile boolean closed;

  /**
   * Counts the pauses, so that the alarm of an ended pause does nothing. Confined to the thread.
   */
  private long pauses;

  /**
   * Creates a timer that starts with the first {@link #wake} or {@link #restartPause}.
   *
   * @param thread runs one task at a time
   * @param pause asked after each run
   */
  public AdaptiveTimer(ScheduledExecutorService thread, Runnable task, Supplier<Duration> pause) {
    this.thread = thread;
    this.task = PeriodicTask.logged(thread, task);
    this.pause = pause;
  }

  /** Runs the task as soon as its thread is free. Does not block. */
  public void wake() {
    schedule(this::run, Duration.ZERO);
  }

  /** Replaces the present pause with a new one. Call this on the timer's thread. */
  public void restartPause() {
    long number = ++pauses;
    schedule(() -> endPause(number), pause.get());
  }

  private void run() {
    if (!closed) {
      task.run();
      restartPause();
    }
  }

  private void endPause(long number) {
    if (number == pauses) {
      run();
    }
  }

  private void schedule(Runnable step, Duration delay) {
    try {
      var _ = thread.schedule(step, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException _) {
      // The timer ends with its thread.
    }
  }

  /** Starts no further run, and does not wait. */
  @Override
  public void close() {
    closed = true;
  }
}

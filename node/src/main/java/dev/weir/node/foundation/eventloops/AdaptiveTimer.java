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

  /** Counts the runs, so that the alarm of an ended pause does nothing. Confined to the thread. */
  private long runs;

  /**
   * Creates a timer that starts with the first {@link #wake}.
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

  private void run() {
    if (!closed) {
      long run = ++runs;
      task.run();
      schedule(() -> endPauseAfter(run), pause.get());
    }
  }

  private void endPauseAfter(long run) {
    if (run == runs) {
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

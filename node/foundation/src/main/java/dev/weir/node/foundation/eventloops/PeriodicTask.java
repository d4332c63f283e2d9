package dev.weir.node.foundation.eventloops;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a task with a fixed pause. An executor silently cancels a task that throws; this class
 * logs the exception, and the task runs again.
 */
public final class PeriodicTask implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(PeriodicTask.class);

  private final Runnable stop;

  private PeriodicTask(Runnable stop) {
    this.stop = stop;
  }

  /** Runs the task on a thread of its own, first after {@code delay}, until {@link #close}. */
  public static PeriodicTask start(
      String threadName, Duration delay, Duration pause, Runnable task) {
    ScheduledExecutorService thread = newThread(threadName);
    schedule(thread, delay, pause, task);
    return new PeriodicTask(thread::shutdownNow);
  }

  /** Runs the task on a shared or simulated thread, until {@link #close} or that thread's end. */
  public static PeriodicTask schedule(
      ScheduledExecutorService thread, Duration delay, Duration pause, Runnable task) {
    var runs =
        thread.scheduleWithFixedDelay(
            logged(thread, task), delay.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
    return new PeriodicTask(() -> runs.cancel(false));
  }

  static Runnable logged(ScheduledExecutorService thread, Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException e) {
        // A shutdown interrupts the task, and closes what the task uses.
        if (!thread.isShutdown()) {
          log.error("a periodic task of {} failed", Thread.currentThread().getName(), e);
        }
      }
    };
  }

  /** Creates a scheduler on one daemon thread. */
  public static ScheduledExecutorService newThread(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().daemon().name(name).factory());
  }

  /** Starts no further run, and does not wait. A task on a thread of its own is interrupted. */
  @Override
  public void close() {
    stop.run();
  }
}

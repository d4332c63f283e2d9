package dev.weir.node.cli.command;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a command stop gracefully on Ctrl-C or SIGTERM. Without a registered handler the process
 * exits at once.
 */
public final class ShutdownSignals {

  /** Stops a command, which then has the grace period to return. */
  private record StopHandler(Runnable stop, Duration gracePeriod) {}

  private final Deque<StopHandler> handlers = new ConcurrentLinkedDeque<>();
  private final CountDownLatch ended = new CountDownLatch(1);

  private volatile boolean keepsStatus;
  private volatile boolean interrupted;

  public ShutdownSignals() {}

  /** Runs {@code stop} on a signal, until the registration is closed. */
  Registration register(Runnable stop) {
    return register(stop, Duration.ZERO);
  }

  /** Registers a handler that needs more than the default grace period. */
  Registration register(Runnable stop, Duration gracePeriod) {
    StopHandler handler = new StopHandler(stop, gracePeriod);
    handlers.add(handler);
    return new Registration(handler);
  }

  /** Runs all handlers, and waits for the command until the longest grace period ends. */
  public void stop(Duration gracePeriod) {
    interrupted = true;
    if (handlers.isEmpty()) {
      return;
    }
    long nanos =
        handlers.stream().mapToLong(handler -> handler.gracePeriod().toNanos()).max().orElseThrow();
    handlers.forEach(handler -> handler.stop().run());
    try {
      if (!ended.await(Math.max(nanos, gracePeriod.toNanos()), TimeUnit.NANOSECONDS)) {
        return; // The process exits with the command still running.
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Records that the command has returned and its output is written. */
  public void ended() {
    handlers.clear();
    ended.countDown();
  }

  /** Whether a signal arrived and the process must still exit with the command's status. */
  public boolean overridesSignalStatus() {
    return interrupted && keepsStatus;
  }

  /** Removes a handler when closed. */
  public final class Registration implements AutoCloseable {
    private final StopHandler handler;

    private Registration(StopHandler handler) {
      this.handler = handler;
    }

    /** Makes the process exit with the command's status after a signal, instead of 130 or 143. */
    public Registration keepingStatus() {
      keepsStatus = true;
      return this;
    }

    @Override
    public void close() {
      handlers.remove(handler);
    }
  }
}

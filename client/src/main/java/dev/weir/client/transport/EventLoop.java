package dev.weir.client.transport;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The client's event loop. Each turn runs submitted tasks, then due timers, then batched writes.
 * The {@link Ground} provides the thread and the sockets.
 *
 * <p>No failure ends the loop, not even a stack overflow of a caller that runs a turn. A failed
 * turn may leave any state inconsistent, so the next turn restarts. It drops timers and sockets,
 * and calls the {@link Recovery}.
 */
public final class EventLoop implements Ground.Turns {

  /** Keeps submitted tasks from starving the sockets. */
  private static final int TASKS_PER_TURN = 1_024;

  /** The minimum time between restarts. */
  private static final long RESTART_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Restores the client's state after a failed turn. Runs on the event loop. */
  interface Recovery {

    /** Rebuilds all state. {@code failed} is the task that was running. */
    void recover(Runnable failed);

    /**
     * Fails requests whose deadline has passed. Called after every failed turn, because recovery
     * may keep failing too.
     *
     * @param waiting queued tasks; the method removes those that it completes
     */
    default void expire(Collection<Runnable> waiting, Throwable cause) {}
  }

  private final Ground platform;
  private final Timers timers;
  private final Ground.Driver driver;
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final List<Runnable> turnEnd = new ArrayList<>();
  private Runnable atEnd = EventLoop::nothing;
  private Recovery recovery = failed -> {};
  private Runnable current = EventLoop::nothing;
  private boolean failed;
  private int restarts;
  private long restartAtNanos;
  private volatile boolean ended;

  EventLoop(Ground platform) {
    this.platform = platform;
    this.timers = new Timers(platform.ticker());
    this.driver = platform.driver(this);
    this.restartAtNanos = timers.nowNanos();
  }

  private static void nothing() {}

  public Timers timers() {
    return timers;
  }

  /**
   * Starts the loop.
   *
   * @param onFailure called after a failure
   * @param onEnd runs when the loop ends, for any reason
   */
  void start(Recovery onFailure, Runnable onEnd) {
    recovery = onFailure;
    atEnd = onEnd;
    driver.start();
  }

  /**
   * Runs {@code task} on the loop, in submission order. Outside a turn, the task may run before
   * this returns. Thread-safe.
   *
   * @return false if the loop has ended and the task will not run
   */
  public boolean execute(Runnable task) {
    inbox.add(task);
    if (ended) {
      return !inbox.remove(task);
    }
    driver.wake();
    return true;
  }

  /**
   * Ends the loop after the current turn. Waits for that unless called inside a turn. Thread-safe.
   */
  void stop() {
    driver.stop();
  }

  /** Whether the calling thread would deadlock by waiting for a turn. */
  public boolean mustNotWait() {
    return driver.mustNotWait();
  }

  /** Creates an unconnected socket. Event loop only. */
  Ground.Socket socket(Ground.Watcher watcher) throws IOException {
    GuardedWatcher guarded = new GuardedWatcher(watcher, restarts);
    Ground.Socket socket = driver.socket(guarded);
    guarded.socket = Optional.of(socket);
    return socket;
  }

  /** Returns a host resolver, which the caller must close. */
  Ground.Names newResolver() {
    return platform.names();
  }

  /** Runs callbacks that the configured executor rejects. */
  public Executor fallbackExecutor() {
    return platform.spare();
  }

  /** Runs {@code task} once at the end of this turn, to batch writes. */
  void atTurnEnd(Runnable task) {
    turnEnd.add(task);
  }

  @Override
  public void turn() {
    if (failed && restartAtNanos - timers.nowNanos() > 0) {
      return;
    }
    try {
      if (failed) {
        restartAtNanos = timers.nowNanos() + RESTART_DELAY_NANOS;
        restart();
      }
      work();
    } catch (RuntimeException | Error e) {
      failed = true;
      report(e);
      expire(e);
    }
  }

  private void expire(Throwable cause) {
    try {
      recovery.expire(inbox, cause);
    } catch (RuntimeException | Error e) {
      // The turn's failure is already reported. The next failed turn tries again.
      failed = true;
    }
  }

  /** Passes a failure to the thread's uncaught-exception handler. */
  static void report(Throwable failure) {
    Thread thread = Thread.currentThread();
    try {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    } catch (RuntimeException | Error e) {
      // A failing handler must not end the client.
    }
  }

  private void restart() {
    restarts++;
    turnEnd.clear();
    timers.reset();
    recovery.recover(current);
    current = EventLoop::nothing;
    failed = false;
  }

  private void work() {
    runTasks(TASKS_PER_TURN);
    timers.runDue();
    endTurn();
  }

  private void endTurn() {
    // No for-each: a failed write can cause a retry, which appends to the list.
    for (int i = 0; i < turnEnd.size(); i++) {
      turnEnd.get(i).run();
    }
    turnEnd.clear();
  }

  @Override
  public long leftNanos() {
    if (failed) {
      return Math.max(0, restartAtNanos - timers.nowNanos());
    }
    if (!inbox.isEmpty()) {
      return 0;
    }
    return timers.isEmpty() ? NEVER : timers.leftNanos();
  }

  /**
   * {@link #execute} enqueues before it reads {@code ended}, and this method sets {@code ended}
   * before it drains. So each task either runs here or is rejected. After a failure, recovery still
   * runs, because {@code atEnd} must see the failed task's request.
   */
  @Override
  public void end() {
    ended = true;
    while (failed || !inbox.isEmpty()) {
      boolean renews = failed;
      failed = false;
      try {
        if (renews) {
          restart();
        } else {
          runTasks(Integer.MAX_VALUE);
          endTurn();
        }
      } catch (RuntimeException | Error e) {
        failed = !renews;
        report(e);
      }
    }
    atEnd.run();
  }

  private void runTasks(int max) {
    for (int i = 0; i < max; i++) {
      Runnable task = inbox.poll();
      if (task == null) {
        return;
      }
      current = task;
      task.run();
      current = EventLoop::nothing;
    }
  }

  /** Catches a watcher's failures, and drops its events after a restart. */
  private final class GuardedWatcher implements Ground.Watcher {

    private final Ground.Watcher watcher;
    private final int renewal;
    private Optional<Ground.Socket> socket = Optional.empty();

    GuardedWatcher(Ground.Watcher watcher, int renewal) {
      this.watcher = watcher;
      this.renewal = renewal;
    }

    @Override
    public void connected() {
      if (isCurrent()) {
        runGuarded(watcher::connected);
      }
    }

    @Override
    public void failed(IOException cause) {
      if (isCurrent()) {
        runGuarded(() -> watcher.failed(cause));
      }
    }

    @Override
    public void readable() {
      if (isCurrent()) {
        runGuarded(watcher::readable);
      }
    }

    @Override
    public void writable() {
      if (isCurrent()) {
        runGuarded(watcher::writable);
      }
    }

    private void runGuarded(Runnable event) {
      try {
        event.run();
      } catch (RuntimeException | Error e) {
        failed = true;
        report(e);
      }
    }

    private boolean isCurrent() {
      if (!failed && renewal == restarts) {
        return true;
      }
      try {
        if (socket.isPresent()) {
          socket.get().close();
        }
      } catch (IOException e) {
        // The socket is abandoned anyway.
      }
      return false;
    }
  }
}

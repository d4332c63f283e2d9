package dev.weir.node.cli;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a verb end well when the process is asked to stop (Ctrl-C, SIGTERM). Verbs without a wish
 * end at once.
 */
public final class Interrupts {

  /** What to do, and how long a verb may take to end then. */
  private record Wish(Runnable stop, Duration patience) {}

  private final Deque<Wish> wishes = new ConcurrentLinkedDeque<>();
  private final CountDownLatch ended = new CountDownLatch(1);

  private volatile boolean keepsStatus;
  private volatile boolean interrupted;

  Interrupts() {}

  /** What is to happen when the process is asked to stop, until the registration is closed. */
  Registration register(Runnable stop) {
    return register(stop, Duration.ZERO);
  }

  /** The same for a verb that may take so long to end, however short others' patience is. */
  Registration register(Runnable stop, Duration patience) {
    Wish wish = new Wish(stop, patience);
    wishes.add(wish);
    return new Registration(wish);
  }

  /** The process is asked to stop: tells all verbs, and waits for their end. */
  void stop(Duration patience) {
    interrupted = true;
    if (wishes.isEmpty()) {
      return;
    }
    long nanos = wishes.stream().mapToLong(wish -> wish.patience().toNanos()).max().orElseThrow();
    wishes.forEach(wish -> wish.stop().run());
    try {
      if (!ended.await(Math.max(nanos, patience.toNanos()), TimeUnit.NANOSECONDS)) {
        return; // Whoever is still busy is cut off: the user asked for the end.
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** The verb is done and its output written. */
  void ended() {
    wishes.clear();
    ended.countDown();
  }

  /** Whether a signal came, and the process ends with the verb's status all the same. */
  boolean overridesSignalStatus() {
    return interrupted && keepsStatus;
  }

  /** Ends a wish. */
  public final class Registration implements AutoCloseable {
    private final Wish wish;

    private Registration(Wish wish) {
      this.wish = wish;
    }

    /** After a signal the process ends with the verb's status, in place of 130 or 143. */
    public Registration keepingStatus() {
      keepsStatus = true;
      return this;
    }

    @Override
    public void close() {
      wishes.remove(wish);
    }
  }
}

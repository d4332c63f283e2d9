package dev.weir.node.cql.rules;

import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** A node's part of a rule's limit. Statements get its places in order of arrival. Thread-safe. */
public final class Places {

  static final int MAX_WAITING = 1_024;

  /**
   * The longest wait once the queue has outlasted a burst. Drivers give up after about twice this.
   */
  private static final long OVERLOADED_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A statement that waits. Any thread may call, and the call must not block. */
  @FunctionalInterface
  public interface Waiter {
    /** After {@code true}, the statement calls {@link #release} exactly once. */
    void onTurn(boolean placed);
  }

  private record Waiting(Waiter waiter, long sinceNanos) {}

  private final Ticker ticker;
  private final long burstNanos;
  private final Queue<Waiting> queue = new ArrayDeque<>(0);
  private int size = Integer.MAX_VALUE;
  private int taken;
  private long emptyNanos;

  Places(Ticker ticker, Duration burst) {
    this.ticker = ticker;
    this.burstNanos = burst.toNanos();
  }

  public synchronized boolean tryTake() {
    boolean free = taken < size && queue.isEmpty();
    taken += free ? 1 : 0;
    return free;
  }

  /** Tells the waiter exactly once, possibly before it returns. */
  public void await(Waiter waiter) {
    if (tryQueue(waiter)) {
      advance();
    } else {
      waiter.onTurn(false);
    }
  }

  private synchronized boolean tryQueue(Waiter waiter) {
    long now = ticker.nanos();
    emptyNanos = queue.isEmpty() ? now : emptyNanos;
    return queue.size() < MAX_WAITING && queue.add(new Waiting(waiter, now));
  }

  public void release() {
    synchronized (this) {
      taken--;
    }
    advance();
  }

  /** Call this regularly, because it also refuses the statements that have waited too long. */
  void resize(int places) {
    synchronized (this) {
      size = places;
    }
    advance();
  }

  private void advance() {
    while (true) {
      Waiting first;
      boolean late;
      synchronized (this) {
        first = queue.peek();
        if (first == null) {
          return;
        }
        long now = ticker.nanos();
        late =
            now - emptyNanos > burstNanos
                && now - first.sinceNanos() > Math.min(burstNanos, OVERLOADED_WAIT_NANOS);
        if (!late && taken >= size) {
          return;
        }
        queue.remove();
        taken += late ? 0 : 1;
      }
      first.waiter().onTurn(!late);
    }
  }
}

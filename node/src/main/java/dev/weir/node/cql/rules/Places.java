package dev.weir.node.cql.rules;

import dev.weir.messages.Ticker;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** A node's part of a rule's limit. Statements get its places in order of arrival. Thread-safe. */
public final class Places {

  static final int MAX_WAITING = 1_024;

  /** A driver gives up after about twice this, and closes a connection with many such requests. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A statement that waits. Any thread may call, and the call must not block. */
  @FunctionalInterface
  public interface Waiter {
    /** After {@code true}, the statement calls {@link #release} exactly once. */
    void onTurn(boolean placed);
  }

  private record Waiting(Waiter waiter, long sinceNanos) {}

  private final Ticker ticker;

  private final Queue<Waiting> queue = new ArrayDeque<>(0);
  private int size = Integer.MAX_VALUE;
  private int taken;

  Places(Ticker ticker) {
    this.ticker = ticker;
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
    return queue.size() < MAX_WAITING && queue.add(new Waiting(waiter, ticker.nanos()));
  }

  public void release() {
    synchronized (this) {
      taken--;
      if (queue.isEmpty()) {
        return;
      }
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
        late = ticker.nanos() - first.sinceNanos() > MAX_WAIT_NANOS;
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

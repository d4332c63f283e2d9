package dev.weir.node.foundation.breaker;

import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * An adaptive limit on statements that wait for replicas in remote regions. During an undetected
 * outage, each one holds a thread of the local database. A few hundred would stall it.
 *
 * <p>Like TCP's window, the limit grows by one per success while in use, and halves on each
 * failure. Below its initial value it doubles per success, and resets after a period without
 * failures. A burst after an outage is therefore admitted. A statement that times out in the driver
 * keeps its permit until the database has timed out too.
 *
 * <p>Thread-safe; the lock is held for less than a microsecond.
 */
public final class CrossRegionLimit {

  private static final int MIN_LIMIT = 4;
  private static final int INITIAL_LIMIT = 16;
  private static final int MAX_LIMIT = 512;

  /** Cassandra's default read timeout; its write timeout is shorter. */
  private static final Duration HELD = Duration.ofSeconds(5);

  /** A reduced limit returns to its initial value after this long without a failure. */
  private static final Duration RESET_AFTER = Duration.ofSeconds(8);

  private final Ticker ticker;

  /** Ticker times at which the permits of timed-out statements become free. */
  private final Queue<Long> held = new ArrayDeque<>();

  private int limit = INITIAL_LIMIT;
  private int waiting;
  private long failedNanos;

  public CrossRegionLimit(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Takes a permit if one is free. The caller must then report exactly one outcome. */
  public synchronized boolean tryAcquire() {
    long now = ticker.nanos();
    while (!held.isEmpty() && held.peek() - now <= 0) {
      held.remove();
    }
    if (limit < INITIAL_LIMIT && now - failedNanos >= RESET_AFTER.toNanos()) {
      limit = INITIAL_LIMIT;
    }
    if (waiting + held.size() >= limit) {
      return false;
    }
    waiting++;
    return true;
  }

  /** All required replicas answered. */
  public synchronized void onSuccess() {
    if (limit < INITIAL_LIMIT) {
      limit = Math.min(INITIAL_LIMIT, 2 * limit);
    } else if (2 * waiting >= limit) {
      limit = Math.min(MAX_LIMIT, limit + 1);
    }
    waiting--;
  }

  /** The coordinator reported a failure. */
  public synchronized void onError() {
    waiting--;
    limit = Math.max(MIN_LIMIT, limit / 2);
    failedNanos = ticker.nanos();
  }

  /** The statement failed for a reason of its own. */
  public synchronized void onNoVerdict() {
    waiting--;
  }

  /** The coordinator did not answer. */
  public synchronized void onTimeout() {
    onError();
    held.add(ticker.nanos() + HELD.toNanos());
  }

  public synchronized int limit() {
    return limit;
  }
}

package dev.weir.node.foundation.breaker;

import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An adaptive limit on statements that wait for replicas in remote regions. During an undetected
 * outage, each one holds a thread of the local database. A few hundred would stall it.
 *
 * <p>Like TCP's window, the limit grows by one per success while in use, and halves on each
 * failure. Below its initial value it doubles per success, and resets after a period without
 * failures. A burst after an outage is therefore admitted. A statement that times out in the driver
 * keeps its permit until the database has timed out too.
 *
 * <p>A limit that was little used is small, so a burst may queue while no statement has failed
 * lately. The first failure refuses the whole queue.
 *
 * <p>Thread-safe. Futures complete outside the lock.
 */
public final class CrossRegionLimit {

  private static final int MIN_LIMIT = 4;
  private static final int INITIAL_LIMIT = 16;
  private static final int MAX_LIMIT = 512;

  /** Small, because a queued statement holds a permit of admission control. */
  private static final int MAX_QUEUED = 32;

  /** Cassandra's default read timeout; its write timeout is shorter. */
  private static final Duration HELD = Duration.ofSeconds(5);

  /** A reduced limit returns to its initial value after this long without a failure. */
  private static final Duration RESET_AFTER = Duration.ofSeconds(8);

  private record Waiter(CompletableFuture<Boolean> permit, long untilNanos) {}

  private final Ticker ticker;

  /** Ticker times at which the permits of timed-out statements become free. */
  private final Queue<Long> held = new ArrayDeque<>();

  private final Queue<Waiter> queued = new ArrayDeque<>();

  private int limit = INITIAL_LIMIT;

  /** The statements that have a permit and wait for their replicas. */
  private int waiting;

  private long failedNanos;

  public CrossRegionLimit(Ticker ticker) {
    this.ticker = ticker;
    this.failedNanos = ticker.nanos() - RESET_AFTER.toNanos();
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

  /**
   * Like {@link #tryAcquire}, but may queue. The caller must complete the future with false after
   * {@link #patienceNanos}. No permit is granted later, even if that timer is late.
   */
  public synchronized CompletableFuture<Boolean> acquire(long timeoutNanos) {
    queued.removeIf(waiter -> waiter.permit().isDone());
    if (queued.isEmpty() && tryAcquire()) {
      return CompletableFuture.completedFuture(true);
    }
    long now = ticker.nanos();
    if (queued.size() >= MAX_QUEUED || now - failedNanos < RESET_AFTER.toNanos()) {
      return CompletableFuture.completedFuture(false);
    }
    Waiter waiter = new Waiter(new CompletableFuture<>(), now + patienceNanos(timeoutNanos));
    queued.add(waiter);
    return waiter.permit();
  }

  /** The longest wait in the queue. It is short, because a timeout halves the limit. */
  public static long patienceNanos(long timeoutNanos) {
    return timeoutNanos / 4;
  }

  /** All required replicas answered. */
  public void onSuccess() {
    synchronized (this) {
      if (limit < INITIAL_LIMIT) {
        limit = Math.min(INITIAL_LIMIT, 2 * limit);
      } else if (2 * waiting >= limit) {
        limit = Math.min(MAX_LIMIT, limit + 1);
      }
    }
    passOnPermit();
  }

  /** The coordinator reported a failure. */
  public void onError() {
    fail(false);
  }

  /** The statement failed for a reason unrelated to the replicas, so the limit stays. */
  public void onNoVerdict() {
    passOnPermit();
  }

  /** The coordinator did not answer. */
  public void onTimeout() {
    fail(true);
  }

  private void fail(boolean keepsPermit) {
    List<Waiter> refused;
    synchronized (this) {
      waiting--;
      limit = Math.max(MIN_LIMIT, limit / 2);
      failedNanos = ticker.nanos();
      if (keepsPermit) {
        held.add(failedNanos + HELD.toNanos());
      }
      refused = List.copyOf(queued);
      queued.clear();
    }
    refused.forEach(waiter -> waiter.permit().complete(false));
  }

  private void passOnPermit() {
    release();
    for (Waiter next = admitNext(); next != null; next = admitNext()) {
      boolean inTime = next.untilNanos() - ticker.nanos() > 0;
      if (!next.permit().complete(inTime) || !inTime) {
        release();
      }
    }
  }

  private synchronized void release() {
    waiting--;
  }

  private synchronized @Nullable Waiter admitNext() {
    return !queued.isEmpty() && tryAcquire() ? queued.remove() : null;
  }

  public synchronized int limit() {
    return limit;
  }
}

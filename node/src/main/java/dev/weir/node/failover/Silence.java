package dev.weir.node.failover;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Detects a database that completes nothing. A frozen database neither answers nor fails, so a
 * breaker that counts outcomes sees nothing until calls time out. A stall is a period without
 * success while several calls are waiting or have failed.
 *
 * <p>Each check adds at most 50 ms, so a pause of this process is not mistaken for a stall. One
 * thread at a time calls {@link #elapsed}; the rest is thread-safe.
 */
final class Silence {

  /** One or two unanswered calls may be chance. */
  private static final int WITNESSES = 3;

  private static final long LONGEST_LOOK_NANOS = Duration.ofMillis(50).toNanos();

  private final long limitNanos;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();
  private volatile boolean spoke;
  private long lastLookNanos;
  private long silentNanos;

  Silence(Duration limit, long nowNanos) {
    limitNanos = limit.toNanos();
    lastLookNanos = nowNanos;
  }

  /** Records the start of a call. */
  void began() {
    waiting.incrementAndGet();
  }

  /** Records that a call ended or was abandoned. */
  void ended() {
    waiting.decrementAndGet();
  }

  void succeeded() {
    spoke = true;
    if (failed.get() != 0) {
      failed.set(0);
    }
  }

  void failed() {
    failed.incrementAndGet();
  }

  /** Adds the time since the last check, and returns whether the database has stalled. */
  boolean elapsed(long nowNanos) {
    long look = Math.min(nowNanos - lastLookNanos, LONGEST_LOOK_NANOS);
    lastLookNanos = nowNanos;
    int witnesses = witnesses();
    if (spoke || witnesses == 0) {
      spoke = false;
      silentNanos = 0;
    } else {
      silentNanos += look;
    }
    return silentNanos >= limitNanos && witnesses >= WITNESSES;
  }

  /** Calls that are waiting or have failed since the last success. */
  int witnesses() {
    return waiting.get() + failed.get();
  }
}

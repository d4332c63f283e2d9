package dev.weir.node.failover;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Detects a database that completes nothing. A frozen database neither answers nor fails, so a
 * breaker that counts outcomes sees nothing until calls time out. A stall is a period without
 * success while several calls are waiting or have failed.
 *
 * <p>Each check adds at most 50 ms, so a pause of this process is not mistaken for a stall. One
 * thread at a time calls {@link #checkStalled}; the rest is thread-safe.
 */
final class StallDetector {

  /** One or two unanswered calls may be chance. */
  private static final int MIN_UNANSWERED = 3;

  private static final long MAX_STEP_NANOS = Duration.ofMillis(50).toNanos();

  private final long limitNanos;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();
  private volatile boolean hadSuccess;
  private long lastCheckNanos;
  private long stalledNanos;

  StallDetector(Duration limit, long nowNanos) {
    limitNanos = limit.toNanos();
    lastCheckNanos = nowNanos;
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
    hadSuccess = true;
    if (failed.get() != 0) {
      failed.set(0);
    }
  }

  void failed() {
    failed.incrementAndGet();
  }

  /** Adds the time since the last check, and returns whether the database has stalled. */
  boolean checkStalled(long nowNanos) {
    long step = Math.min(nowNanos - lastCheckNanos, MAX_STEP_NANOS);
    lastCheckNanos = nowNanos;
    int unanswered = unanswered();
    if (hadSuccess || unanswered == 0) {
      hadSuccess = false;
      stalledNanos = 0;
    } else {
      stalledNanos += step;
    }
    return stalledNanos >= limitNanos && unanswered >= MIN_UNANSWERED;
  }

  /** Calls that are waiting or have failed since the last success. */
  int unanswered() {
    return waiting.get() + failed.get();
  }
}

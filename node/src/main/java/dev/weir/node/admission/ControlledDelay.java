package dev.weir.node.admission;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a request may queue for the database. Like CoDel, it uses how long the queue has
 * been non-empty instead of its length.
 *
 * <ul>
 *   <li>A request may queue if it is expected to start in time. All may queue during the first
 *       second and the first thousand dequeues, because a cold node or database speeds up many
 *       times over.
 *   <li>A queue that has stood for five seconds and refuses requests is overloaded. A longer queue
 *       then adds latency but no throughput. The expected wait must be within one second and a
 *       quarter of the request's remaining time.
 * </ul>
 *
 * <p>Guarded by the lock of {@link AdmissionControl}.
 */
final class ControlledDelay {

  private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int WARM_UP_DEQUEUES = 1_000;
private static final int GAP_DEQUEUES = 32;
  private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A queue must stay empty this long to end a burst or overload. */
  private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Caps the wait of requests with distant deadlines. */
  private static final long LONGEST_IN_BURST_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Time constant of the mean dequeue rate; the half-life is 0.7 seconds. */
  private static final double MEMORY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Weight of the latest sample in the mean database latency. */
  private static final double SMOOTHING = 0.05;

  /** An overloaded queue refuses more than one in this many. */
  private static final int REFUSED_ONE_IN = 100;

  private boolean known;
  private boolean nonEmpty;
  private long sinceNanos;
  private long emptiedNanos;

  private long lastDequeueNanos;

  /** Dequeues since the burst began. */
  private long count;

  /** Decaying count of recent dequeues. */
  private double dequeues;

  /** Decays like {@link #dequeues}. */
  private double refusals;

  private double dequeuesTookNanos;
  private double databaseNanos;

  /** Records the current queue length. */
  void waiting(long nowNanos, int requests) {
    if (requests == 0) {
      if (nonEmpty) {
        nonEmpty = false;
        emptiedNanos = nowNanos;
      }
    } else if (!nonEmpty) {
      nonEmpty = true;
      lastDequeueNanos = nowNanos;
      if (!known || nowNanos - emptiedNanos > CALM_NANOS) {
        known = true;
        sinceNanos = nowNanos;
        count = 0;
        dequeues = 0;
        refusals = 0;
        dequeuesTookNanos = 0;
      }
    }
  }

  void dequeued(long nowNanos) {
    if (nonEmpty) {
      double kept = Math.exp((lastDequeueNanos - nowNanos) / MEMORY_NANOS);
      count++;
      refusals *= kept;
      dequeues = dequeues * kept + 1;
      dequeuesTookNanos = dequeuesTookNanos * kept + (nowNanos - lastDequeueNanos);
      lastDequeueNanos = nowNanos;
    }
  }

  /** Records a request that could not queue. */
  void refused() {
    refusals++;
  }

  boolean isRefusing() { return refusals * REFUSED_ONE_IN > dequeues; }

/** The time between two dequeues if the queue got twice as fast; 0 while it is too early to say. */
long shortestGapNanos(long nowNanos) {
 long tookNanos = lastDequeueNanos - sinceNanos;
 return nonEmpty && count >= GAP_DEQUEUES && nowNanos - sinceNanos > 2 * WARM_UP_NANOS ? Math.min(tookNanos / count, (long) (dequeuesTookNanos / dequeues)) / 2 : 0;
}

/** Records a database latency. */
  void answered(long tookNanos) {
    databaseNanos += SMOOTHING * (tookNanos - databaseNanos);
  }

  /** Whether a request may queue behind {@code ahead} others. */
  boolean mayWait(long nowNanos, int ahead, long leftNanos) {
    long nonEmptyNanos = nonEmpty ? nowNanos - sinceNanos : 0;
    if (nonEmptyNanos <= WARM_UP_NANOS
        || nonEmptyNanos <= BURST_NANOS && count < WARM_UP_DEQUEUES) {
      return leftNanos > 0;
    }
    long most =
        nonEmptyNanos <= BURST_NANOS || !isRefusing()
            ? Math.min(leftNanos * 3 / 4, LONGEST_IN_BURST_NANOS)
            : Math.min(leftNanos / 4, LONGEST_NANOS);
    double expected = (ahead + 1) * (dequeuesTookNanos + nowNanos - lastDequeueNanos);
    return expected <= dequeues * most;
  }

  /** Whether a dequeued request has enough time left for the database to answer. */
  boolean isInTime(long leftNanos) {
    return !nonEmpty || leftNanos > databaseNanos;
  }
}

package dev.weir.node.admission;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a request may queue for the database. Like CoDel, it uses how long the queue has
 * been non-empty instead of its length.
 *
 * <ul>
 *   <li>A request may queue if it is expected to start in time. All may queue and stay during the
 *       first second and the first thousand dequeues, for at most five seconds. A cold node or
 *       database speeds up many times over.
 *   <li>A limited number may queue during a handover, when other nodes begin to forward a
 *       partition. Their queues still use the database, so this one speeds up once they are empty.
 *   <li>A queue that has stood for five seconds and refuses requests is overloaded. A longer queue
 *       then adds latency but no throughput. The expected wait must be within one second and a
 *       quarter of the request's remaining time. CQL statements that have waited much longer are
 *       stale: they carry no deadline, and their drivers have most likely given up.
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
  private static final long LONGEST_IN_BURST_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Exceeds {@link #LONGEST_NANOS}, because later arrivals of other clients may go first. */
  private static final long STALE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_750);

  /** The other nodes' queues are empty after their longest wait. */
  private static final long HANDOVER_NANOS = LONGEST_IN_BURST_NANOS;

  /** A forwarded request after this pause begins another handover. */
  private static final long HANDOVER_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A longer queue is judged by its rate, because an overload also begins with a handover. */
  private static final int MAX_IN_HANDOVER = 1_500;

  /** An overload ends once the queue moves this many times faster than at its worst. */
  private static final double RECOVERED = 1.5;

  /** An overloaded queue refuses more than one in this many. */
  private static final int REFUSED_ONE_IN = 100;

  /** No statement is stale below one refusal for this many dequeues, so a burst stays whole. */
  private static final int STALE_ONE_IN = 4;

  /** A dequeue rate whose past decays exponentially. */
  private static final class Rate {
    private final double memoryNanos;
    double dequeues;
    double tookNanos;

    Rate(int memorySeconds) {
      this.memoryNanos = TimeUnit.SECONDS.toNanos(memorySeconds);
    }

    /** Counts a dequeue, and returns the part of the past that remains. */
    double add(long gapNanos) {
      double kept = Math.exp(-gapNanos / memoryNanos);
      dequeues = dequeues * kept + 1;
      tookNanos = tookNanos * kept + gapNanos;
      return kept;
    }

    /** The time between two dequeues; infinite before the first. */
    double gapNanos(long idleNanos) {
      return dequeues == 0 ? Double.POSITIVE_INFINITY : (tookNanos + idleNanos) / dequeues;
    }

    void clear() {
      dequeues = 0;
      tookNanos = 0;
    }
  }

  private final Rate recent = new Rate(1);
  private final Rate lasting = new Rate(10);

  private boolean known;
  private boolean nonEmpty;
  private int length;
  private long sinceNanos;
  private long emptiedNanos;

  private long lastDequeueNanos;

  /** Whether {@link #handoverNanos} and {@link #forwardedNanos} are set. */
  private boolean handedOver;

  private long handoverNanos;
  private long forwardedNanos;

  /** Dequeues since the burst began. */
  private long count;

  /** Decays like {@link #recent}. */
  private double refusals;

  /** The longest {@link #lasting} gap since the queue began to refuse. */
  private double worstGapNanos;

  /** Records the current queue length. */
  void waiting(long nowNanos, int requests) {
    length = requests;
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
        refusals = 0;
        recent.clear();
        lasting.clear();
      }
    }
  }

  void dequeued(long nowNanos) {
    if (nonEmpty) {
      count++;
      refusals *= recent.add(nowNanos - lastDequeueNanos);
      lasting.add(nowNanos - lastDequeueNanos);
      lastDequeueNanos = nowNanos;
      // Callers that retry would keep a short queue refusing, even if a long one served them all.
      double gapNanos = lasting.gapNanos(0);
      if (RECOVERED * gapNanos < worstGapNanos) {
        refusals = 0;
      }
      worstGapNanos = isRefusing() ? Math.max(worstGapNanos, gapNanos) : 0;
    }
  }

  /** Records a queued request from a node that may have a queue for the same partition. */
  void forwarded(long nowNanos) {
    if (!handedOver || nowNanos - forwardedNanos > HANDOVER_PAUSE_NANOS) {
      handedOver = true;
      handoverNanos = nowNanos;
    }
    forwardedNanos = nowNanos;
  }

  private boolean isInHandover(long nowNanos) {
    return handedOver
        && nowNanos - handoverNanos < HANDOVER_NANOS
        && length < MAX_IN_HANDOVER
        && !isRefusing();
  }

  /** Records a request that could not queue. */
  void refused() {
    refusals++;
  }

  boolean isRefusing() {
    return refusals * REFUSED_ONE_IN > recent.dequeues;
  }

  /**
   * The time between two dequeues if the queue got twice as fast; 0 while it is too early to say.
   */
  long shortestGapNanos(long nowNanos) {
    boolean measured = count >= GAP_DEQUEUES && nowNanos - sinceNanos > 2 * WARM_UP_NANOS;
    return measured && isPredictable(nowNanos)
        ? (long) Math.min(lasting.gapNanos(0), recent.gapNanos(0)) / 2
        : 0;
  }

  /** Whether the queue is past its warm-up and any handover, so that its rate will last. */
  private boolean isPredictable(long nowNanos) {
    long nonEmptyNanos = nonEmpty ? nowNanos - sinceNanos : 0;
    return nonEmptyNanos > (count < WARM_UP_DEQUEUES ? BURST_NANOS : WARM_UP_NANOS)
        && !isInHandover(nowNanos);
  }

  private boolean isOverloaded(long nowNanos) {
    return nonEmpty && nowNanos - sinceNanos > BURST_NANOS && isRefusing();
  }

  /** Whether a request may queue behind {@code ahead} others. */
  boolean mayWait(long nowNanos, int ahead, long leftNanos) {
    if (!isPredictable(nowNanos)) {
      return leftNanos > 0;
    }
    long idleNanos = nowNanos - lastDequeueNanos;
    double gapNanos = recent.gapNanos(idleNanos);
    if (isOverloaded(nowNanos)) {
      return (ahead + 1) * gapNanos <= Math.min(leftNanos / 4, LONGEST_NANOS);
    }
    if (leftNanos > BURST_NANOS) {
      // The request outlasts a pause of the database.
      gapNanos = Math.min(gapNanos, lasting.gapNanos(idleNanos));
    }
    return (ahead + 1) * gapNanos <= Math.min(leftNanos * 3 / 4, LONGEST_IN_BURST_NANOS);
  }

  /** Whether a dequeued request has time for the database's mean latency, and is not stale. */
  boolean isInTime(QueuedRequest<?> request, long nowNanos, double databaseNanos) {
    boolean stale =
        request.port == Port.CQL
            && nowNanos - request.queuedNanos > STALE_NANOS
            && isOverloaded(nowNanos)
            && refusals * STALE_ONE_IN > recent.dequeues;
    return !nonEmpty
        || (request.leftNanos(nowNanos) > request.roundTrips * databaseNanos && !stale);
  }
}

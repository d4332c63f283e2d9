package dev.weir.node.admission;

import dev.weir.node.foundation.requests.Chain;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds the CQL requests that are slow while later ones are fast. They wait for a frozen replica,
 * or are long by nature. In their slots they would soon stop all other requests, because only
 * {@code cql.request-timeout} ends them.
 *
 * <p>If every slot hangs, no later request can succeed. The oldest request then leaves its slot to
 * a probe.
 *
 * <p>Guarded by the lock of {@link AdmissionControl}.
 */
final class StuckRequests {

  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A stuck request has run this many times longer than the recent successes. */
  private static final int TIMES = 10;

  private static final double SMOOTHING = 0.05;

  private final Chain<QueuedRequest<?>> running = new Chain<>();

  private double meanNanos;

  /** The start of the request that succeeded last. */
  private long overtakenNanos;

  /** The latest start, end or probe. */
  private long progressNanos;

  StuckRequests(long nowNanos) {
    this.overtakenNanos = nowNanos;
    this.progressNanos = nowNanos;
  }

  void onStart(QueuedRequest<?> request) {
    progressNanos = request.startedNanos;
    if (request.port == Port.CQL) {
      running.add(request);
    }
  }

  void onEnd(QueuedRequest<?> request, long nowNanos, boolean succeeded) {
    progressNanos = nowNanos;
    running.remove(request);
    if (succeeded) {
      meanNanos += SMOOTHING * (nowNanos - request.startedNanos - meanNanos);
      overtakenNanos = request.startedNanos;
    }
  }

  /**
   * Passes each stuck request to {@code stuck}, once.
   *
   * @param contended whether requests wait because all slots are taken
   */
  void drain(long nowNanos, boolean contended, Consumer<QueuedRequest<?>> stuck) {
    double patienceNanos = Math.max(SLOW_NANOS, TIMES * meanNanos);
    for (var oldest = running.oldest(); oldest != null; oldest = running.oldest()) {
      if (contended && nowNanos - progressNanos > patienceNanos) {
        progressNanos = nowNanos;
      } else if (overtakenNanos - oldest.startedNanos <= 0
          || nowNanos - oldest.startedNanos <= patienceNanos) {
        return;
      }
      stuck.accept(oldest);
      running.remove(oldest);
    }
  }
}

package dev.weir.node.admission;

import dev.weir.node.foundation.requests.Chain;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds the CQL requests that are slow while later ones are fast. They wait for a frozen replica,
 * or are long by nature. In their slots they would soon stop all other requests, because only
 * {@code cql.request-timeout} ends them.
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

  StuckRequests(long nowNanos) {
    this.overtakenNanos = nowNanos;
  }

  void onStart(QueuedRequest<?> request) {
    if (request.port == Port.CQL) {
      running.add(request);
    }
  }

  void onEnd(QueuedRequest<?> request, long nowNanos, boolean succeeded) {
    running.remove(request);
    if (succeeded) {
      meanNanos += SMOOTHING * (nowNanos - request.startedNanos - meanNanos);
      overtakenNanos = request.startedNanos;
    }
  }

  /** Passes each stuck request to {@code stuck}, once. */
  void drain(long nowNanos, Consumer<QueuedRequest<?>> stuck) {
    QueuedRequest<?> oldest = running.oldest();
    while (oldest != null
        && overtakenNanos - oldest.startedNanos > 0
        && nowNanos - oldest.startedNanos > Math.max(SLOW_NANOS, TIMES * meanNanos)) {
      stuck.accept(oldest);
      running.remove(oldest);
      oldest = running.oldest();
    }
  }
}

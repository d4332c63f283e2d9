package dev.weir.node.admission;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * One client's queued requests of one priority, and its in-flight count. Guarded by the lock of
 * {@link AdmissionControl}.
 */
final class ClientQueue {

  /** This many bytes cost as much as one more request. */
  private static final double BYTES_PER_REQUEST = 16 * 1024;

  /** The assumed size until the client's first answer. */
  private static final double FIRST_BYTES = 2 * BYTES_PER_REQUEST;

  private static final double SMOOTHING = 0.2;

  final Object client;

  /** Breaks ties between clients with equal virtual times. */
  final long number;

  final Deque<QueuedRequest<?>> waiting = new ArrayDeque<>();

  /** The service received so far. The client with the lowest value goes next. */
  double virtualTime;

  private int inFlight;
  private double meanBytes = FIRST_BYTES;
  private boolean known;

  ClientQueue(Object client, long number, double virtualTime) {
    this.client = client;
    this.number = number;
    this.virtualTime = virtualTime;
  }

  boolean isIdle() {
    return waiting.isEmpty() && inFlight == 0;
  }

  /**
   * Whether another request may start. One request in flight is always allowed.
   *
   * @param limit the concurrency limit; a large answer counts as several requests
   */
  boolean mayBegin(int limit) {
    return !waiting.isEmpty()
        && (inFlight == 0 || (inFlight + 1) * meanBytes <= limit * BYTES_PER_REQUEST);
  }

  /** Dequeues the next request and charges the client for it. */
  QueuedRequest<?> begin() {
    inFlight++;
    virtualTime += 1 + meanBytes / BYTES_PER_REQUEST;
    return waiting.removeFirst();
  }

  /** Records a finished request; {@code bytes} includes the answer and is 0 if unknown. */
  void ended(long bytes) {
    inFlight--;
    if (bytes > 0) {
      meanBytes += (known ? SMOOTHING : 1) * (bytes - meanBytes);
      known = true;
    }
  }
}

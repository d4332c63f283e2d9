package dev.weir.node.admission;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How many requests of one partition may be at the database. The share grows while the partition's
 * latency stays near its best, because more requests then bring more answers. Beyond that, they
 * would only queue in the database, in front of other partitions' requests.
 *
 * <p>So expensive statements get few places, and cheap or distant ones get many. The median
 * decides, which ignores a pause or a rare slow statement. Its uncertainty counts in the
 * partition's favour. Guarded by the lock of {@link AdmissionControl}.
 */
final class PartitionShare {

  static final int LEAST_PLACES = 4;

  /** A partition may always add this part of its best latency. */
  private static final int DELAY_ONE_IN = 4;

  private static final int MAX_SAMPLES = 31;

  /** A window of slow statements ends after this time, with fewer samples. */
  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Above this median, doubling the best latency once per window would take many seconds. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** One window in this many halves the share, to see whether the latency could be better. */
  private static final int PROBE_ONE_IN = 16;

  /** A share without answers gains a place this often, because its requests may be lost. */
  private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A crowd of readers thus holds back no write, and no read of a higher priority. */
  record Key(long partition, boolean writes, Priority priority) {
    static Key of(QueuedRequest<?> request) {
      return new Key(request.key, request.work.isWrite(), request.priority);
    }
  }

  final Key key;

  /** Requests that run, or have left {@link #queue} and wait for a slot. */
  int taken;

  /** Null until a request is held back. */
  @Nullable PartitionQueue queue;

  private double places = LEAST_PLACES;

  /** The latest latencies of this window; null until a request is held back. */
  private long @Nullable [] samples;

  private int answers;
  private int windows;
  private long windowNanos;
  private long bestNanos;
  private long medianNanos;
  private long progressNanos;

  /** Whether all places have been taken in this window. */
  private boolean used;

  PartitionShare(Key key) {
    this.key = key;
  }

  int places() {
    return (int) places;
  }

  /** Whether its past rate predicts its next. A large share near its best latency still grows. */
  boolean isSteady() {
    return places() <= 2 * LEAST_PLACES || medianNanos > bestNanos + bestNanos / 2;
  }

  void take(QueuedRequest<?> request, long nowNanos) {
    request.share = this;
    request.places = ++taken;
    used |= taken >= places();
    progressNanos = nowNanos;
  }

  /**
   * Learns from a request that has ended.
   *
   * @param commonNanos the latency that other partitions cause by filling all slots; else 0
   * @param most bounds the share
   */
  void sample(
      QueuedRequest<?> request, long nowNanos, boolean succeeded, long commonNanos, int most) {
    long tookNanos = nowNanos - request.startedNanos;
    progressNanos = nowNanos;
    // An earlier, larger share and a quick failure say nothing about this share.
    if (queue == null || request.places > places() || (!succeeded && tookNanos < bestNanos)) {
      return;
    }
    if (samples == null) {
      samples = new long[MAX_SAMPLES];
    }
    windowNanos = answers == 0 ? request.startedNanos : windowNanos;
    samples[answers++ % MAX_SAMPLES] = tookNanos;
    if (answers >= 2 * places()
        && (answers >= MAX_SAMPLES || nowNanos - windowNanos > WINDOW_NANOS)) {
      double factor = endWindow(samples, queue.toleratedNanos(), commonNanos);
      places = Math.clamp(places * Math.clamp(factor, 0.5, used ? 2 : 1), LEAST_PLACES, most);
      answers = 0;
      used = false;
    }
  }

  /** Returns the factor by which the share should change. */
  private double endWindow(long[] latencies, long toleratedNanos, long commonNanos) {
    int count = Math.min(answers, MAX_SAMPLES);
    Arrays.sort(latencies, 0, count);
    medianNanos = latencies[count / 2];
    // The true median most likely lies between these two.
    int margin = (int) Math.sqrt(count / 2.0);
    long lowNanos = Math.max(1, latencies[count / 2 - margin]);
    long highNanos = latencies[(count - 1) / 2 + margin];
    boolean smallest = places() == LEAST_PLACES;
    // A much better latency shows that the best one was measured on a cold or busy database.
    boolean outdated = !smallest && highNanos < bestNanos - bestNanos / DELAY_ONE_IN;
    // The best latency may rise at the smallest share, because the statements may have changed.
    boolean afresh = bestNanos == 0 || (smallest && medianNanos > SLOW_NANOS);
    bestNanos = afresh ? highNanos : Math.min(highNanos, (smallest ? 2 : 1) * bestNanos);
    if (outdated || (used && ++windows % PROBE_ONE_IN == 0)) {
      return 0.5;
    }
    double allowed = Math.max(toleratedNanos, bestNanos / (double) DELAY_ONE_IN);
    boolean harmless =
        (!smallest && highNanos - bestNanos < allowed / 4)
            || lowNanos < commonNanos + commonNanos / DELAY_ONE_IN;
    return harmless ? 2 : (bestNanos + allowed) / lowNanos;
  }

  /** Call regularly while requests wait. */
  void growIfStalled(long nowNanos, int most) {
    if (nowNanos - progressNanos > Math.max(STALL_NANOS, 2 * medianNanos)) {
      progressNanos = nowNanos;
      places = Math.min(most, places + 1);
    }
  }
}

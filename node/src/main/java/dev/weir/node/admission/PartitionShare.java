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
 * decides, which ignores a pause or a rare slow statement. Guarded by the lock of {@link
 * AdmissionControl}.
 */
final class PartitionShare {

  static final int LEAST_PLACES = 4;

  /** The delay that a partition may cause in the database, if its statements are fast. */
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Slow statements may cause this part of their best latency. */
  private static final int DELAY_ONE_IN = 4;

  private static final int MAX_SAMPLES = 31;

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

  void take(QueuedRequest<?> request, long nowNanos) {
    request.share = this;
    request.places = ++taken;
    used |= taken >= places();
    progressNanos = nowNanos;
  }

  /** Learns from a request that has ended. The share stays within {@code most}. */
  void sample(QueuedRequest<?> request, long nowNanos, boolean succeeded, int most) {
    long tookNanos = nowNanos - request.startedNanos;
    progressNanos = nowNanos;
    // An earlier, larger share and a quick failure say nothing about this share.
    if (queue == null || request.places > places() || (!succeeded && tookNanos < bestNanos)) {
      return;
    }
    if (samples == null) {
      samples = new long[MAX_SAMPLES];
    }
    samples[answers++ % MAX_SAMPLES] = tookNanos;
    if (answers >= 2 * places()) {
      int count = Math.min(answers, MAX_SAMPLES);
      Arrays.sort(samples, 0, count);
      medianNanos = samples[count / 2];
      // The true median most likely lies between these ranks.
int margin = (int) Math.sqrt(count / 2.0);
adapt(samples[count / 2 - margin], samples[(count - 1) / 2 + margin], most);
      answers = 0;
      used = false;
    }
  }

  private void adapt(long lowNanos, long highNanos, int most) {
    // The smallest share measures the best latency again, because the statements may have changed.
    boolean measuring = places() == LEAST_PLACES || bestNanos == 0;
    bestNanos = measuring ? highNanos : Math.min(bestNanos, highNanos);
    double allowed = Math.max(DELAY_NANOS, bestNanos / (double) DELAY_ONE_IN);
    boolean unaffected = !measuring && medianNanos - bestNanos < allowed / 4;
    double factor = unaffected ? 2 : (bestNanos + allowed) / Math.max(1, lowNanos);
    places = Math.clamp(places * Math.clamp(factor, 0.5, used ? 2 : 1), LEAST_PLACES, most);
  }

  /** Call regularly while requests wait. */
  void growIfStalled(long nowNanos, int most) {
    if (nowNanos - progressNanos > Math.max(STALL_NANOS, 2 * medianNanos)) {
      progressNanos = nowNanos;
      places = Math.min(most, places + 1);
    }
  }
}

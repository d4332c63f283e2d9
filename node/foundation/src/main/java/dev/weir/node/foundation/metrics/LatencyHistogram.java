package dev.weir.node.foundation.metrics;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Counts of requests by latency. Percentiles cannot be averaged, but counts can be added. Each
 * doubling has four buckets, so a percentile is within 25 % of the true value. Telemetry messages
 * carry the counts, so the buckets must stay as they are.
 *
 * @param counts by bucket; trailing zeros may be missing
 */
public record LatencyHistogram(List<Long> counts) {

  /** The last bucket starts at 59 s. */
  public static final int BUCKETS = 100;

  public static final LatencyHistogram EMPTY = new LatencyHistogram(List.of());

  private static final int PER_DOUBLING = 4;

  /** Counts latencies without a lock or an allocation. Thread-safe. */
  public static final class Recorder {

    private final List<LongAdder> counts = Stream.generate(LongAdder::new).limit(BUCKETS).toList();

    public void add(long nanos) {
      counts.get(bucket(nanos)).increment();
    }

    /** Returns the counts so far. */
    public LatencyHistogram read() {
      return new LatencyHistogram(counts.stream().map(LongAdder::sum).toList());
    }

    /** Returns the counts so far, and starts again from zero. */
    public LatencyHistogram drain() {
      return new LatencyHistogram(counts.stream().map(LongAdder::sumThenReset).toList());
    }
  }

  public LatencyHistogram {
    int used = Math.min(counts.size(), BUCKETS);
    while (used > 0 && counts.get(used - 1) == 0) {
      used--;
    }
    counts = List.copyOf(counts.subList(0, used));
  }

  /** The position of the highest bit picks the doubling, and the next two bits the quarter. */
  public static int bucket(long nanos) {
    long micros = Math.max(0, nanos / 1_000);
    if (micros < PER_DOUBLING) {
      return (int) micros;
    }
    int shift = Long.SIZE - 3 - Long.numberOfLeadingZeros(micros);
    return Math.min(BUCKETS - 1, PER_DOUBLING * shift + (int) (micros >> shift));
  }

  private static long startMicros(int bucket) {
    return bucket < PER_DOUBLING
        ? bucket
        : (long) (PER_DOUBLING + bucket % PER_DOUBLING) << (bucket / PER_DOUBLING - 1);
  }

  public LatencyHistogram plus(LatencyHistogram other) {
    return plus(other, 1);
  }

  /** Returns the requests since an earlier reading of the same {@link Recorder}. */
  public LatencyHistogram since(LatencyHistogram earlier) {
    return plus(earlier, -1);
  }

  private LatencyHistogram plus(LatencyHistogram other, int sign) {
    return new LatencyHistogram(
        IntStream.range(0, Math.max(counts.size(), other.counts.size()))
            .mapToObj(bucket -> count(bucket) + sign * other.count(bucket))
            .toList());
  }

  private long count(int bucket) {
    return bucket < counts.size() ? counts.get(bucket) : 0;
  }

  public long total() {
    return counts.stream().mapToLong(Long::longValue).sum();
  }

  /** Interpolates within the bucket; 0 without requests. */
  public long percentileMicros(int percent) {
    double rank = total() * (percent / 100.0);
    for (int bucket = 0; bucket < counts.size(); bucket++) {
      long count = count(bucket);
      if (count > 0 && rank <= count) {
        long start = startMicros(bucket);
        return start + Math.round((startMicros(bucket + 1) - start) * rank / count);
      }
      rank -= count;
    }
    return 0;
  }
}

package dev.weir.node.failover;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The latencies of the last 1,000 reads, so that a uniformly slow database does not cause constant
 * hedging. Thread-safe, but only one thread may call {@link #renew}.
 */
final class RecentReadLatencies {

  private static final int KEPT = 1_000;
  private static final int P99 = KEPT * 99 / 100;

  private final AtomicLongArray nanos = new AtomicLongArray(KEPT);
  private final AtomicInteger next = new AtomicInteger();
  private int sorted;
  private volatile long p99Nanos;

  void add(long tookNanos) {
    nanos.set(Integer.remainderUnsigned(next.getAndIncrement(), KEPT), tookNanos);
  }

  /** Recomputes the p99 by sorting, so call it rarely. Missing samples count as zero. */
  void renew() {
    int added = next.get();
    if (added == sorted) {
      return;
    }
    sorted = added;
    long[] all = new long[KEPT];
    Arrays.setAll(all, nanos::get);
    Arrays.sort(all);
    p99Nanos = all[P99];
  }

  /** As of the last {@link #renew}. */
  long p99Nanos() {
    return p99Nanos;
  }
}

package dev.weir.node.foundation.metrics;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the use of a limited resource for each event loop. While no loop exceeds its part of half
 * the capacity, a check reads no other loop's count. Thread-safe.
 */
public final class StripedUsage {
  /** A count lies this far from both ends of its array, and so has a cache line to itself. */
  private static final int PADDING = 8;

  private final Striped<AtomicLongArray> counts =
      new Striped<>(() -> new AtomicLongArray(2 * PADDING));
  private final AtomicInteger stripesAbovePart = new AtomicInteger();
  private final long part;

  public StripedUsage(long capacity) {
    this.part = capacity / 2 / Striped.STRIPES;
  }

  /** Any thread may return what another has taken. */
  public void add(long change) {
    long after = counts.own().addAndGet(PADDING, change);
    if ((after > part) != (after - change > part)) {
      stripesAbovePart.addAndGet(after > part ? 1 : -1);
    }
  }

  public boolean exceeds(long limit) {
    return (stripesAbovePart.get() != 0 || limit < part * Striped.STRIPES) && sum() > limit;
  }

  public long sum() {
    return counts.sum(each -> each.get(PADDING));
  }
}

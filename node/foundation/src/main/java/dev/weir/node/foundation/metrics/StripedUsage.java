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

  private final Striped<Stripe> stripes = new Striped<>(Stripe::new);
  private final AtomicInteger stripesAbovePart = new AtomicInteger();
  private final long part;

  public StripedUsage(long capacity) {
    this.part = capacity / 2 / Striped.STRIPES;
  }

  /** Counts in the current thread's stripe. */
  public void add(long change) {
    own().add(change);
  }

  /** Returns the current thread's stripe, for a use that another thread may end. */
  public Stripe own() {
    return stripes.own();
  }

  public boolean exceeds(long limit) {
    return (stripesAbovePart.get() != 0 || limit < part * Striped.STRIPES) && sum() > limit;
  }

  public long sum() {
    return stripes.sum(each -> each.count.get(PADDING));
  }

  /** One event loop's count. */
  public final class Stripe {
    private final AtomicLongArray count = new AtomicLongArray(2 * PADDING);

    public void add(long change) {
      long after = count.addAndGet(PADDING, change);
      if ((after > part) != (after - change > part)) {
        stripesAbovePart.addAndGet(after > part ? 1 : -1);
      }
    }
  }
}

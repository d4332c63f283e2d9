package dev.weir.node.region.admission;

import dev.weir.node.foundation.requests.DatabaseShard;
import dev.weir.node.region.tier.TierMessage.Order;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts each shard's delayed answers for the tier, and knows the tier's verdict. One of thirty
 * nodes hears too seldom from one of 200 shards to judge it. Any thread may count; one thread does
 * the rest.
 */
final class ShardDelays {

  /** Delayed answers are common while they lead the others by this, up to eight times as many. */
  private static final int COMMON_LEAD = 8;

  /** An older steady answer says nothing about its shard. */
  private static final long STEADY_NANOS = 2 * Gate.CALM_NANOS;

  /** One shard's answers since the previous report, and the tier's verdict. */
  static final class Shard {
    private final LongAdder delayedAnswers = new LongAdder();
    private final LongAdder quickAnswers = new LongAdder();
    private volatile boolean delayed;

    /** The latest steady answer, if it was delayed. */
    private volatile @Nullable Sample delayedSteady;

    void onSteadyAnswer(Sample sample) {
      if (sample.isDelayed() || delayedSteady != null) {
        delayedSteady = sample.isDelayed() ? sample : null;
      }
      (sample.isDelayed() ? delayedAnswers : quickAnswers).increment();
    }

    /**
     * If a job's first answers are slow, its baseline includes its own queue, and its many answers
     * would outvote the steady requests. So they do not count as quick while they take about as
     * long as a delayed steady request.
     */
    void onOtherAnswer(Sample sample) {
      Sample steady = delayedSteady;
      if (sample.isDelayed()) {
        delayedAnswers.increment();
      } else if (steady == null
          || sample.endNanos() - steady.endNanos() > STEADY_NANOS
          || 2 * sample.tookNanos() < steady.tookNanos()) {
        quickAnswers.increment();
      }
    }

    boolean isDelayed() {
      return delayed;
    }
  }

  private final Map<String, Shard> shards = new ConcurrentHashMap<>();
  private Order followed = Order.NONE;
  private long lead;

  Shard of(DatabaseShard shard) {
    return shards.computeIfAbsent(shard.toString(), _ -> new Shard());
  }

  /** Whether most of this node's latest answers were delayed. */
  boolean areCommon() {
    return lead >= COMMON_LEAD;
  }

  /** Returns the changes that would alter the order's leads, and starts to count anew. */
  Map<String, Integer> takeLeads(Order order) {
    Map<String, Integer> changes = new HashMap<>();
    shards.forEach((name, shard) -> {
      long delayed = shard.delayedAnswers.sumThenReset();
      long quick = shard.quickAnswers.sumThenReset();
      int change = (int) (Order.DELAY_WEIGHT * delayed - quick);
      if (change > 0 || (change < 0 && order.leads().containsKey(name))) {
        changes.put(name, change);
      }
      lead += delayed - quick;
    });
    lead = Math.clamp(lead, 0, 8 * COMMON_LEAD);
    return changes;
  }

  void follow(Order order) {
    if (!order.leads().isEmpty() || !followed.leads().isEmpty()) {
      shards.forEach((name, shard) -> shard.delayed = order.isDelayed(name));
    }
    followed = order;
  }
}

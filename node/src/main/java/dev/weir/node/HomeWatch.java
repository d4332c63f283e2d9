package dev.weir.node;

import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Ticker;
import dev.weir.node.failover.BreakerState;
import dev.weir.node.failover.Probe;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Gives this node's ranges away while it alone cannot use the region's database, and takes some
 * again when it can. Another node is asked whether the database answers it: if it answers nobody,
 * or everybody late, ranges stay where they are.
 *
 * <p>{@link #keepTime} is for one thread; answers come on any.
 */
final class HomeWatch {

  private static final Duration EVERY = Duration.ofSeconds(1);

  /** So many answers of other nodes, one a second, say that this one is alone with its trouble. */
  private static final int WITNESSES = 3;

  private final Supplier<BreakerState> database;
  private final Membership membership;
  private final Ticker ticker;
  private final Duration slow;

  /** Which other node is asked: the next one after each that has the same trouble. */
  private final AtomicInteger asked = new AtomicInteger();

  private final AtomicInteger witnesses = new AtomicInteger();
  private long lookedNanos;

  /**
   * Looks from now on.
   *
   * @param database how this node finds it
   * @param slow an answer after so long is as bad as this node's own
   */
  HomeWatch(Supplier<BreakerState> database, Membership membership, Duration slow, Ticker ticker) {
    this.database = database;
    this.membership = membership;
    this.slow = slow;
    this.ticker = ticker;
    this.lookedNanos = ticker.nanos();
  }

  /** To be called every few milliseconds; looks once a second. */
  void keepTime() {
    long now = ticker.nanos();
    if (now - lookedNanos < EVERY.toNanos()) {
      return;
    }
    lookedNanos = now;
    switch (database.get()) {
      case CLOSED -> {
        witnesses.set(0);
        membership.cutOff(false);
      }
      case RETURNING -> witnesses.set(0);
      case OPEN, HALF_OPEN -> {
        if (witnesses.get() >= WITNESSES) {
          membership.cutOff(true);
        } else {
          askAnother(now);
        }
      }
    }
  }

  private void askAnother(long nowNanos) {
    Call call = Call.by(Deadline.after(slow, nowNanos)).at(ReadLevel.EVENTUAL).forward().stay();
    membership
        .another(asked.get())
        .ifPresent(node -> {
          var _ =
              membership
                  .ask(node, Probe.NOTHING, call)
                  .whenComplete((served, failure) -> {
                    if (failure == null) {
                      witnesses.incrementAndGet();
                    } else {
                      witnesses.set(0);
                      asked.incrementAndGet();
                    }
                  });
        });
  }
}

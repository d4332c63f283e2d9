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
 * Gives this node's ranges away while it cannot use the database but its peers can. The node finds
 * that out by sending probes through a peer. If the database fails or is slow for all nodes, no
 * range moves.
 *
 * <p>One thread calls {@link #keepTime}; probes complete on any thread.
 */
final class HomeWatch {

  private static final Duration EVERY = Duration.ofSeconds(1);

  /** Successful probes in a row, one a second, after which this node counts as isolated. */
  private static final int WITNESSES = 3;

  private final Supplier<BreakerState> database;
  private final Membership membership;
  private final Ticker ticker;
  private final Duration slow;

  /** Selects the peer to probe. Advances after each failed probe. */
  private final AtomicInteger asked = new AtomicInteger();

  private final AtomicInteger witnesses = new AtomicInteger();
  private long lookedNanos;

  /**
   * Creates a detector.
   *
   * @param database the state of the local region's circuit breaker
   * @param slow the timeout of a probe
   */
  HomeWatch(Supplier<BreakerState> database, Membership membership, Duration slow, Ticker ticker) {
    this.database = database;
    this.membership = membership;
    this.slow = slow;
    this.ticker = ticker;
    this.lookedNanos = ticker.nanos();
  }

  /** Call every few milliseconds; checks once a second. */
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

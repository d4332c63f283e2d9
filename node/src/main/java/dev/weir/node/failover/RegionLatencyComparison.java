package dev.weir.node.failover;

import dev.weir.messages.Deadline;
import dev.weir.node.failover.Failover.FailoverContext;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Finds remote regions that are no faster than a slow local region. Requests sent there would wait
 * as long, and add load to a struggling database.
 *
 * <p>While the local database is slow, the node also probes the remote regions, because a quiet
 * node has too few requests to compare. Used only by the timer thread.
 */
final class RegionLatencyComparison {

  /** A slow remote region is preferred if it is at least this many times as fast. */
  private static final int BETTER = 2;

  private final GuardedLocalRegion local;
  private final List<GuardedRemoteRegion> remotes;
  private final FailoverSettings settings;
  private long nextNanos;

  RegionLatencyComparison(FailoverContext context) {
    this.local = context.local();
    this.remotes = context.remotes();
    this.settings = context.settings();
    this.nextNanos = context.ticker().nanos();
  }

  /** Probes and compares when due. Called every few milliseconds. */
  void tick(long nowNanos) {
    if (remotes.isEmpty() || nowNanos - nextNanos < 0) {
      return;
    }
    nextNanos = nowNanos + settings.probeEvery().toNanos();
    long slow = settings.slowCall().toNanos();
    // Use the slowest probe, because a stalling database is fast between its stalls.
    LongSummaryStatistics localTimes = local.probeTimes(nowNanos);
    List<GuardedRemoteRegion> asSlow = new ArrayList<>(0);
    boolean anyBetter = false;
    if (localTimes.getMax() >= slow && local.answers(nowNanos)) {
      for (GuardedRemoteRegion remote : remotes) {
        remote.probe(Deadline.after(settings.remoteLimit(), nowNanos));
        LongSummaryStatistics remoteTimes = remote.probeTimes(nowNanos);
        if (remoteTimes.getMax() >= slow
            && BETTER * remoteTimes.getAverage() > localTimes.getAverage()) {
          asSlow.add(remote);
        } else {
          anyBetter |= remote.answersProbes();
        }
      }
    }
    local.setBestRegion(!anyBetter && !asSlow.isEmpty());
    for (GuardedRemoteRegion remote : remotes) {
      remote.setPassedOver(anyBetter && asSlow.contains(remote));
    }
  }
}

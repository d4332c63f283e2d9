package dev.weir.node.failover;

import dev.weir.messages.Deadline;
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
final class RegionComparison {

  /** A slow remote region is preferred if it is at least this many times as fast. */
  private static final int BETTER = 2;

  private final Home home;
  private final List<Peer> peers;
  private final FailoverSettings settings;
  private long nextNanos;

  RegionComparison(Surroundings around) {
    this.home = around.home();
    this.peers = around.peers();
    this.settings = around.settings();
    this.nextNanos = around.ticker().nanos();
  }

  /** Probes and compares when due. Called every few milliseconds. */
  void look(long nowNanos) {
    if (peers.isEmpty() || nowNanos - nextNanos < 0) {
      return;
    }
    nextNanos = nowNanos + settings.probeEvery().toNanos();
    long slow = settings.slowCall().toNanos();
    // Use the slowest probe, because a stalling database is fast between its stalls.
    LongSummaryStatistics atHome = home.probeTimes(nowNanos);
    List<Peer> asSlow = new ArrayList<>(0);
    boolean anyBetter = false;
    if (atHome.getMax() >= slow && home.answers(nowNanos)) {
      for (Peer peer : peers) {
        peer.probe(Deadline.after(settings.remoteLimit(), nowNanos));
        LongSummaryStatistics there = peer.probeTimes(nowNanos);
        if (there.getMax() >= slow && BETTER * there.getAverage() > atHome.getAverage()) {
          asSlow.add(peer);
        } else {
          anyBetter |= peer.answersProbes();
        }
      }
    }
    home.setBestRegion(!anyBetter && !asSlow.isEmpty());
    for (Peer peer : peers) {
      peer.setPassedOver(anyBetter && asSlow.contains(peer));
    }
  }
}

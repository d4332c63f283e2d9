package dev.weir.node.failover;

import dev.weir.messages.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Finds the regions that are no better than a slow home. Requests sent there would wait as long,
 * and add to the load of a database in trouble.
 *
 * <p>While the home database answers slowly, the node probes the other regions too. Requests alone
 * would not do: a node with little traffic sends too few. For the thread that keeps time.
 */
final class RegionComparison {

  /** A slow region is better than home if it is at least this many times as fast. */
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

  /** Probes and compares when it is due. To be called every few milliseconds. */
  void look(long nowNanos) {
    if (peers.isEmpty() || nowNanos - nextNanos < 0) {
      return;
    }
    nextNanos = nowNanos + settings.probeEvery().toNanos();
    long slow = settings.slowCall().toNanos();
    // The slowest probe says what is slow: a database that stalls is quick between its stalls.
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

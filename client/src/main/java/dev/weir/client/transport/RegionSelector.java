package dev.weir.client.transport;

import dev.weir.topology.ChannelId;
import dev.weir.topology.GradualReturn;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Selects the region for a request: the local region while it is reachable, else the next in order.
 *
 * <p>A request that finds no local node goes to a remote region at once. Channels come back by
 * {@link GradualReturn}. All clients move the same channels first, so the reads of one channel
 * still coalesce in one region.
 *
 * <p>While an operator evacuates the local region, its responses advise a percentage of channels to
 * send away. The advice holds for {@link #ADVICE_NANOS} after the last answer that carried it.
 *
 * <p>Time is an argument. Not thread-safe.
 */
final class RegionSelector {

  /** Reachability of the local region. */
  enum Reachability {
    /** A node accepts requests and is not stalled. */
    REACHED,
    /** No node is connected, and some are untried. */
    SOUGHT,
    /** Every node was tried without success. */
    GONE
  }

  static final int LOCAL = 0;
  static final int ALL = 100;

  /**
   * The least time for which channels stay away after the local region is lost. A restarted process
   * that crashes again usually does so within this time.
   */
  private static final Duration HOLD_DOWN = Duration.ofSeconds(2);

  /** Repeated outages raise that time up to this. The gradual return takes 2 s more. */
  private static final Duration MAX_HOLD_DOWN = Duration.ofSeconds(8);

  private static final long ADVICE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A reconnect within this time counts as no outage, unless every node was tried. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int regions;
  private final GradualReturn gradualReturn = new GradualReturn(HOLD_DOWN, MAX_HOLD_DOWN);
  private Reachability reachability = Reachability.REACHED;
  private long unreachedNanos;

  private int away;
  private long adviceNanos;

  /** {@code regions} includes the local region. */
  RegionSelector(int regions) {
    this.regions = regions;
  }

  void update(Reachability now, long nowNanos) {
    forgetOldAdvice(nowNanos);
    if (now == Reachability.REACHED) {
      if (wasGone(nowNanos)) {
        gradualReturn.recordOutage(unreachedNanos);
        gradualReturn.begin(nowNanos);
      }
    } else if (reachability == Reachability.REACHED) {
      unreachedNanos = nowNanos;
    }
    // A new connection attempt does not end the outage.
    reachability =
        now == Reachability.SOUGHT && reachability == Reachability.GONE ? Reachability.GONE : now;
  }

  /** Records the percentage of channels that the local region advises to send away. */
  void advise(int share, long nowNanos) {
    forgetOldAdvice(nowNanos);
    if (share < away) {
      gradualReturn.resumeFrom(share(nowNanos), nowNanos);
    }
    away = share;
    adviceNanos = nowNanos;
  }

  /** Whether advice to send channels away is in force. */
  boolean isAdvised(long nowNanos) {
    forgetOldAdvice(nowNanos);
    return away > 0;
  }

  /** The percentage of channels for the local region. */
  int share(long nowNanos) {
    forgetOldAdvice(nowNanos);
    return shareAt(nowNanos);
  }

  /**
   * Selects among the regions that {@code fits} accepts. The local region is first for channels
   * within its percentage, and last for others.
   *
   * @param channel empty for a request without a channel, which stays local unless the percentage
   *     is 0
   * @param elsewhere puts the local region last for any channel
   */
  OptionalInt choose(
      Optional<ChannelId> channel, boolean elsewhere, IntPredicate fits, long nowNanos) {
    boolean localFirst = !elsewhere && servesLocally(channel, nowNanos);
    if (localFirst && fits.test(LOCAL)) {
      return OptionalInt.of(LOCAL);
    }
    for (int region = LOCAL + 1; region < regions; region++) {
      if (fits.test(region)) {
        return OptionalInt.of(region);
      }
    }
    return !localFirst && fits.test(LOCAL) ? OptionalInt.of(LOCAL) : OptionalInt.empty();
  }

  private boolean servesLocally(Optional<ChannelId> channel, long nowNanos) {
    int percentile = channel.map(ChannelId::place).orElse(0);
    return percentile < share(nowNanos);
  }

  private boolean wasGone(long nowNanos) {
    return reachability == Reachability.GONE
        || (reachability == Reachability.SOUGHT && nowNanos - unreachedNanos >= GRACE_NANOS);
  }

  private void forgetOldAdvice(long nowNanos) {
    if (away > 0 && nowNanos - adviceNanos > ADVICE_NANOS) {
      long endNanos = adviceNanos + ADVICE_NANOS;
      gradualReturn.resumeFrom(shareAt(endNanos), endNanos);
      away = 0;
    }
  }

  private int shareAt(long nowNanos) {
    return reachability == Reachability.GONE
        ? 0
        : Math.min(gradualReturn.share(nowNanos), ALL - away);
  }
}

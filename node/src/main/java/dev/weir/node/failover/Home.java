package dev.weir.node.failover;

import dev.weir.messages.Room;
import dev.weir.messages.Ticker;
import dev.weir.topology.Region;
import io.github.resilience4j.bulkhead.Bulkhead;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.function.IntSupplier;

/** The local region, protected by a bulkhead, the region's breaker and channel breakers. */
final class Home implements Guarded {

  private static final int ALL = 100;
  private static final long RENEW_NANOS = Duration.ofMillis(500).toNanos();

  private final Target target;
  private final FailoverSettings settings;
  private final Ticker ticker;
  private final IntSupplier awayShare;

  /** Without remote regions, an open breaker would only turn slow answers into errors. */
  private final boolean alone;

  private final Bulkhead bulkhead;
  private final RegionBreaker breaker;
  private final ChannelBreakers channels;
  private final TimedProbe probe;
  private final Prober prober;
  private final Latencies latencies = new Latencies();

  /** Whether all remote regions are equally slow. The breaker is then ignored. */
  private volatile boolean bestRegion;

  private boolean wasOpen;
  private long renewNanos;

  Home(
      Regions regions,
      FailoverSettings settings,
      IntSupplier awayShare,
      Clocks clocks,
      Timeline timeline) {
    this.target = regions.home();
    this.alone = regions.peers().isEmpty();
    this.settings = settings;
    this.ticker = clocks.ticker();
    this.awayShare = awayShare;
    this.bulkhead = Bulkheads.of(target.region(), settings.localInFlight());
    this.breaker = new RegionBreaker(target.region(), settings, clocks, timeline);
    this.channels = new ChannelBreakers(settings.channels(), ticker);
    this.probe = new TimedProbe(regions.probe(), ticker);
    this.prober = new Prober(probe, breaker, settings, ticker);
    this.renewNanos = ticker.nanos();
  }

  @Override
  public Region region() {
    return target.region();
  }

  @Override
  public Room room() {
    return target.room();
  }

  /** Whether channels at this {@linkplain Nature#place place} are currently served locally. */
  boolean isHomeOf(int place) {
    return place < share();
  }

  /** The percentage of channels that are neither evacuated nor failed over. */
  private int share() {
    return alone ? ALL : admittedShare();
  }

  private int admittedShare() {
    return Math.min(
        bestRegion ? ALL : breaker.share(), ALL - Math.clamp(awayShare.getAsInt(), 0, ALL));
  }

  /** Whether the breaker is open and a remote region could do better. */
  boolean isLeft() {
    return !alone && !bestRegion && breaker.isOpen();
  }

  void setBestRegion(boolean best) {
    bestRegion = best;
  }

  /** Whether the database still answers, however slowly. */
  boolean answers(long nowNanos) {
    return breaker.answers(nowNanos);
  }

  LongSummaryStatistics probeTimes(long nowNanos) {
    return probe.times(nowNanos);
  }

  /** Whether the region is failed over but its database still answers. */
  boolean mayBeLast() {
    return isLeft() && breaker.answers(ticker.nanos());
  }

  @Override
  public boolean isUsable() {
    return !isLeft() && Bulkheads.hasRoom(bulkhead);
  }

  @Override
  public Admittance enter(Nature nature) {
    if (!bulkhead.tryAcquirePermission()) {
      return Admittance.FULL;
    }
    if (isLeft()) {
      bulkhead.releasePermission();
      return Admittance.OPEN;
    }
    if (isWatched(nature) && !channels.admits(nature.channel())) {
      bulkhead.releasePermission();
      return Admittance.CHANNEL_OPEN;
    }
    began(nature);
    return Admittance.ADMITTED;
  }

  /** Checks only the bulkhead, because no other region is available. */
  Admittance enterAsLast(Nature nature) {
    if (!bulkhead.tryAcquirePermission()) {
      return Admittance.FULL;
    }
    began(nature);
    return Admittance.ADMITTED;
  }

  private void began(Nature nature) {
    if (nature.witness()) {
      breaker.began();
    }
  }

  /** Failures do not count against a channel while the region's breaker is open. */
  private boolean isWatched(Nature nature) {
    return nature.witness() && !breaker.isOpen();
  }

  @Override
  public void settle(Nature nature, Verdict verdict, long tookNanos, String why) {
    if (!nature.witness()) {
      return;
    }
    long now = ticker.nanos();
    long counted = nature.bulk() ? 0 : tookNanos;
    if (isWatched(nature)) {
      channels.settle(nature.channel(), verdict, tookNanos);
    }
    switch (verdict) {
      case GOOD -> {
        breaker.succeeded(counted, now);
        if (nature.read()) {
          latencies.add(tookNanos);
        }
      }
      case FAILED -> {
        if (!channels.isOpen(nature.channel())) {
          breaker.failed(counted, why, now);
        }
      }
      case NEUTRAL -> {}
    }
  }

  @Override
  public void leave(Nature nature) {
    bulkhead.releasePermission();
    if (nature.witness()) {
      breaker.ended();
    }
  }

  /** How long an attempt may take before it is retried in a remote region. */
  long limitNanos() {
    return (bestRegion ? settings.remoteLimit() : settings.localLimit()).toNanos();
  }

  /** How long a read may take before it is hedged. */
  long hedgeAfterNanos() {
    return bestRegion
        ? Long.MAX_VALUE
        : Math.max(settings.hedgeAfter().toNanos(), 2 * latencies.p99Nanos());
  }

  /**
   * Drives probes, stall detection and the gradual return. One thread calls it every few
   * milliseconds.
   */
  void look(long nowNanos) {
    prober.look(nowNanos);
    breaker.look(nowNanos);
    boolean open = breaker.isOpen();
    if (open && !wasOpen) {
      channels.forgetAll();
    }
    wasOpen = open;
    if (nowNanos - renewNanos >= 0) {
      renewNanos = nowNanos + RENEW_NANOS;
      latencies.renew();
    }
  }

  BreakerState state() {
    return breaker.state();
  }

  ChannelBreakers channels() {
    return channels;
  }

  @Override
  public RegionStatus status() {
    return new RegionStatus(
        region(),
        true,
        breaker.state(),
        admittedShare(),
        breaker.sinceMicros(),
        breaker.why(),
        Bulkheads.inFlight(bulkhead),
        target.isReachable());
  }
}

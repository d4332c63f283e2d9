package dev.weir.node.failover;

import dev.weir.messages.Ticker;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * Adapts a {@link Ticker} for Resilience4j, optionally sped up. Resilience4j's windows slide in
 * whole seconds, so a tenfold speed makes them slide in tenths.
 */
final class TickerClock extends Clock {

  private final Ticker ticker;
  private final int speed;
  private final long originNanos;

  TickerClock(Ticker ticker, int speed) {
    this.ticker = ticker;
    this.speed = speed;
    this.originNanos = ticker.nanos();
  }

  long nanos() {
    return (ticker.nanos() - originNanos) * speed;
  }

  @Override
  public Instant instant() {
    return Instant.EPOCH.plusNanos(nanos());
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    return this;
  }
}

package dev.weir.node.foundation.breaker;

import dev.weir.messages.Ticker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowSynchronizationStrategy;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;

/** Configures Resilience4j breakers that use the node's clock and start no thread. */
public final class CircuitBreakers {

  /** A breaker opens at this percentage of failed or slow calls. */
  public static final float THRESHOLD = 50;

  private CircuitBreakers() {}

  /** The settings that all breakers share. {@code size} is in calls or in seconds of the clock. */
  public static CircuitBreakerConfig.Builder config(
      TickerClock clock, SlidingWindowType window, int size, int minCalls) {
    return CircuitBreakerConfig.custom()
        .slidingWindow(size, minCalls, window, SlidingWindowSynchronizationStrategy.SYNCHRONIZED)
        .failureRateThreshold(THRESHOLD)
        .automaticTransitionFromOpenToHalfOpenEnabled(false)
        .clock(clock)
        .currentTimestampFunction(_ -> clock.nanos(), TimeUnit.NANOSECONDS)
        .writableStackTraceEnabled(false);
  }

  /**
   * Adapts a {@link Ticker} for Resilience4j, optionally sped up. Resilience4j's windows slide in
   * whole seconds, so a tenfold speed makes them slide in tenths.
   */
  public static final class TickerClock extends Clock {

    private final Ticker ticker;
    private final int speed;
    private final long originNanos;

    public TickerClock(Ticker ticker, int speed) {
      this.ticker = ticker;
      this.speed = speed;
      this.originNanos = ticker.nanos();
    }

    public long nanos() {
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

  /** Reports a failure to a Resilience4j breaker. Never thrown. */
  public static final class BreakerSignal extends Exception {

    private static final long serialVersionUID = 1;

    public BreakerSignal(String message) {
      super(message, null, false, false);
    }
  }
}

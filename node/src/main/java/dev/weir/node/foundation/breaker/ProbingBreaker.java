package dev.weir.node.foundation.breaker;

import dev.weir.messages.Ticker;
import dev.weir.node.foundation.breaker.CircuitBreakers.BreakerSignal;
import dev.weir.node.foundation.breaker.CircuitBreakers.TickerClock;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Opens after a number of failures in a row. It then admits one call after each rest, until one
 * succeeds. Each failed call doubles the rest.
 */
public final class ProbingBreaker {

  private static final BreakerSignal FAILURE = new BreakerSignal("the call failed");

  private final CircuitBreaker breaker;

  public ProbingBreaker(Ticker ticker, int failuresInARow, Duration firstRest, Duration maxRest) {
    var clock = new TickerClock(ticker, 1);
    this.breaker =
        CircuitBreaker.of(
            "probing",
            CircuitBreakers.config(
                    clock, SlidingWindowType.COUNT_BASED, failuresInARow, failuresInARow)
                .failureRateThreshold(100)
                .permittedNumberOfCallsInHalfOpenState(1)
                .waitIntervalFunctionInOpenState(
                    IntervalFunction.ofExponentialBackoff(firstRest, 2, maxRest))
                .build());
  }

  /** Whether a call may start. If so, exactly one of the three methods below has to follow. */
  public boolean tryAcquire() {
    return breaker.tryAcquirePermission();
  }

  public void onSuccess() {
    breaker.onSuccess(0, TimeUnit.NANOSECONDS);
  }

  public void onFailure() {
    breaker.onError(0, TimeUnit.NANOSECONDS, FAILURE);
  }

  /** Ends a call that says nothing about the callee. */
  public void release() {
    breaker.releasePermission();
  }

  public boolean isClosed() {
    return breaker.getState() == CircuitBreaker.State.CLOSED;
  }
}

package dev.weir.node.foundation.breaker;

import dev.weir.messages.Ticker;
import dev.weir.node.foundation.breaker.CircuitBreakers.BreakerSignal;
import dev.weir.node.foundation.breaker.CircuitBreakers.TickerClock;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A circuit breaker that opens after too many failures. It then admits one call after each
 * cool-down, until one succeeds. Each failed call doubles the cool-down.
 */
public final class ProbingBreaker {

  private static final BreakerSignal FAILURE = new BreakerSignal("the call failed");

  private final CircuitBreaker breaker;
  private final int window;

  /** The successes in a row that the breaker has been told. */
  private final AtomicInteger successes = new AtomicInteger();

  /**
   * Opens at {@code percent} of failures in the latest {@code window} calls, of at least {@code
   * minCalls}.
   */
  public record Threshold(int percent, int window, int minCalls) {}

  public ProbingBreaker(Ticker ticker, int failuresInARow, Duration firstRest, Duration maxRest) {
    this(ticker, new Threshold(100, failuresInARow, failuresInARow), firstRest, maxRest);
  }

  public ProbingBreaker(Ticker ticker, Threshold threshold, Duration firstRest, Duration maxRest) {
    this.window = threshold.window();
    var clock = new TickerClock(ticker, 1);
    this.breaker =
        CircuitBreaker.of(
            "probing",
            CircuitBreakers.config(
                    clock, SlidingWindowType.COUNT_BASED, threshold.window(), threshold.minCalls())
                .failureRateThreshold(threshold.percent())
                .permittedNumberOfCallsInHalfOpenState(1)
                .waitIntervalFunctionInOpenState(
                    IntervalFunction.ofExponentialBackoff(firstRest, 2, maxRest))
                .build());
  }

  /** Whether a call may start. If so, exactly one of the three methods below has to follow. */
  public boolean tryAcquire() {
    return breaker.tryAcquirePermission();
  }

  /**
   * Records a success. It skips the breaker's lock once the window holds only successes, because
   * one more would change nothing.
   */
  public void onSuccess() {
    if (successes.get() <= window || !isClosed()) {
      successes.incrementAndGet();
      breaker.onSuccess(0, TimeUnit.NANOSECONDS);
    }
  }

  public void onFailure() {
    breaker.onError(0, TimeUnit.NANOSECONDS, FAILURE);
    successes.set(0);
  }

  /** Ends a call that says nothing about the callee. */
  public void release() {
    breaker.releasePermission();
  }

  /** Opens the breaker at once, which starts a cool-down. */
  public void open() {
    breaker.transitionToOpenState();
    successes.set(0);
  }

  public boolean isClosed() {
    return breaker.getState() == CircuitBreaker.State.CLOSED;
  }
}

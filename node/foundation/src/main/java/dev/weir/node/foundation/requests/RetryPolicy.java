package dev.weir.node.foundation.requests;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The blocking retry of imports, exports and copies: exponential backoff with jitter. A pause lasts
 * between half of its nominal length and all of it.
 *
 * @param tries total attempts, at least 1
 * @param firstPause the pause before the second attempt
 * @param maxPause the longest pause, unless the node requests more
 */
public record RetryPolicy(int tries, Duration firstPause, Duration maxPause) {

  private static final int MAX_DOUBLINGS = 20;

  /** These errors are worth another try only after a pause. */
  private static final Set<ErrorCode> BUSY =
      Set.of(ErrorCode.OVERLOADED, ErrorCode.TOO_MANY_REQUESTS, ErrorCode.DEADLINE_EXCEEDED);

  /** One try of a request. */
  public interface Attempt<A> {
    /** Blocks for the answer. The first attempt has the number 1. */
    A run(int number) throws InterruptedException;
  }

  /** The wait between two attempts. */
  public interface Pause {
    /** Blocks for {@code length}, or throws to end the retries. */
    void await(Duration length, RuntimeException failure) throws InterruptedException;
  }

  public RetryPolicy {
    if (tries < 1) {
      throw new IllegalArgumentException("%d tries: at least one is needed".formatted(tries));
    }
  }

  /** Whether the failure, or its cause, is an error of Weir that may be temporary. */
  public static boolean isTransient(RuntimeException failure) {
    return weirError(failure)
        .map(WeirException::code)
        .filter(code -> code.isRetryable() || BUSY.contains(code))
        .isPresent();
  }

  /** Returns the first answer. Throws the first permanent failure, or that of the last try. */
  public <A> A run(
      Attempt<A> attempt, Predicate<RuntimeException> mayPass, Pause pause, RandomGenerator random)
      throws InterruptedException {
    for (int number = 1; ; number++) {
      try {
        return attempt.run(number);
      } catch (RuntimeException failure) {
        if (number == tries || !mayPass.test(failure)) {
          throw failure;
        }
        Duration hint = weirError(failure).map(WeirException::retryAfter).orElse(Duration.ZERO);
        pause.await(pause(number, hint, random), failure);
      }
    }
  }

  private static Optional<WeirException> weirError(RuntimeException failure) {
    Throwable error = failure instanceof WeirException ? failure : failure.getCause();
    return error instanceof WeirException known ? Optional.of(known) : Optional.empty();
  }

  /**
   * The pause after {@code failed} failures.
   *
   * @param hint the minimum that the node requested
   */
  Duration pause(int failed, Duration hint, RandomGenerator random) {
    Duration doubled = firstPause.multipliedBy(1L << Math.min(failed - 1, MAX_DOUBLINGS));
    Duration bounded = doubled.compareTo(maxPause) < 0 ? doubled : maxPause;
    long nanos = bounded.toNanos();
    Duration jittered = Duration.ofNanos(nanos / 2 + (nanos > 1 ? random.nextLong(nanos / 2) : 0));
    return jittered.compareTo(hint) < 0 ? hint : jittered;
  }
}

package dev.weir.node.foundation.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryPolicyTest {

  private final List<Duration> pauses = new ArrayList<>();

  @Test
  void pauses_growUpToTheirMaximum_andHonourTheNode() {
    RetryPolicy retryPolicy = new RetryPolicy(9, Duration.ofMillis(100), Duration.ofSeconds(1));
    SplittableRandom chance = new SplittableRandom(3);

    assertThat(retryPolicy.pause(1, Duration.ZERO, chance)).isBetween(ms(50), ms(100));
    assertThat(retryPolicy.pause(3, Duration.ZERO, chance)).isBetween(ms(200), ms(400));
    assertThat(retryPolicy.pause(60, Duration.ZERO, chance)).isBetween(ms(500), ms(1_000));
    assertThat(retryPolicy.pause(1, ms(7_000), chance)).isEqualTo(ms(7_000));
  }

  @ParameterizedTest
  @CsvSource({
    "UNAVAILABLE, 2",
    "OVERLOADED, 2",
    "TOO_MANY_REQUESTS, 2",
    "DEADLINE_EXCEEDED, 2",
    "FORBIDDEN, 0",
    "INTERNAL, 0"
  })
  void onlyTransientErrors_useAllTries(ErrorCode code, int retries) {
    var failure = new WeirException(code, "no");
    assertThatThrownBy(() -> failTimes(3, failure)).isSameAs(failure);
    assertThat(pauses).hasSize(retries);
  }

  @Test
  void wrappedError_isRetriedAfterTheTimeThatTheNodeRequests() throws InterruptedException {
    var busy = new WeirException(ErrorCode.OVERLOADED, "busy", ms(7_000));
    assertThat(failTimes(2, new CompletionException(busy))).isEqualTo(3);
    assertThat(pauses).containsExactly(ms(7_000), ms(7_000));
  }

  /** Returns the number of the attempt that succeeds. */
  private int failTimes(int failures, RuntimeException failure) throws InterruptedException {
    return new RetryPolicy(3, ms(100), ms(1_000))
        .run(
            number -> {
              if (number <= failures) {
                throw failure;
              }
              return number;
            },
            RetryPolicy::isTransient,
            (length, _) -> pauses.add(length),
            new SplittableRandom(3));
  }

  private static Duration ms(long millis) {
    return Duration.ofMillis(millis);
  }
}

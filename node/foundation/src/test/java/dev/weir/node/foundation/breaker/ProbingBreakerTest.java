package dev.weir.node.foundation.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProbingBreakerTest {
  private long nanos;
  private final ProbingBreaker breaker =
      new ProbingBreaker(() -> nanos, 3, Duration.ofSeconds(1), Duration.ofSeconds(4));

  private void fail(int calls) {
    for (int i = 0; i < calls; i++) {
      assertThat(breaker.tryAcquire()).isTrue();
      breaker.onFailure();
    }
  }

  private void restsFor(int seconds) {
    nanos += Duration.ofSeconds(seconds).toNanos() - 1;
    assertThat(breaker.tryAcquire()).isFalse();
    nanos += 2;
  }

  @Test
  void onlyFailuresInARow_openIt() {
    fail(2);
    breaker.onSuccess();
    fail(2);
    assertThat(breaker.isClosed()).isTrue();
    fail(1);
    assertThat(breaker.tryAcquire()).isFalse();
  }

  @Test
  void rest_doublesUpToItsLimit_andASuccessResetsIt() {
    fail(3);
    restsFor(1);
    fail(1);
    restsFor(2);
    for (int probe = 0; probe < 100; probe++) {
      fail(1);
      restsFor(4);
    }
    assertThat(breaker.tryAcquire()).isTrue();
    breaker.onSuccess();
    fail(3);
    restsFor(1);
    assertThat(breaker.tryAcquire()).isTrue();
  }

  @Test
  void probe_runsAlone_untilItIsReleased() {
    fail(3);
    restsFor(1);
    assertThat(breaker.tryAcquire()).isTrue();
    assertThat(breaker.tryAcquire()).isFalse();
    breaker.release();
    assertThat(breaker.tryAcquire()).isTrue();
  }
}

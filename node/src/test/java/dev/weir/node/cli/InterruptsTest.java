package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class InterruptsTest {

  @Test
  void verbThatTakesLong_isNotCutOff() throws Exception {
    Interrupts interrupts = new Interrupts();
    CountDownLatch asked = new CountDownLatch(1);
    interrupts.register(asked::countDown, Duration.ofMinutes(15));
    Thread process = Thread.ofPlatform().start(() -> interrupts.stop(Duration.ZERO));
    asked.await();
    assertThat(process.join(Duration.ofMillis(200))).as("ended before the verb").isFalse();
    interrupts.ended();
    process.join();
  }

  @Test
  void verbThatAskedForNoTime_isCutOff() {
    Interrupts interrupts = new Interrupts();
    interrupts.register(() -> {});
    interrupts.stop(Duration.ofMillis(1));
  }

  @Test
  void statusOfTheVerb_countsAfterASignal_onlyOnRequest() {
    Interrupts interrupts = new Interrupts();
    Interrupts.Registration registration = interrupts.register(() -> {});
    interrupts.stop(Duration.ZERO);
    assertThat(interrupts.overridesSignalStatus()).isFalse();
    registration.keepingStatus().close();
    assertThat(interrupts.overridesSignalStatus()).isTrue();
  }
}

package dev.weir.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class ShutdownSignalsTest {

  @Test
  void slowCommand_isNotCutOff() throws Exception {
    ShutdownSignals signals = new ShutdownSignals();
    CountDownLatch asked = new CountDownLatch(1);
    signals.register(asked::countDown, Duration.ofMinutes(15));
    Thread process = Thread.ofPlatform().start(() -> signals.stop(Duration.ZERO));
    asked.await();
    assertThat(process.join(Duration.ofMillis(200))).as("ended before the command").isFalse();
    signals.ended();
    process.join();
  }

  @Test
  void commandWithoutAGracePeriod_isCutOff() {
    ShutdownSignals signals = new ShutdownSignals();
    signals.register(() -> {});
    signals.stop(Duration.ofMillis(1));
  }

  @Test
  void commandsStatus_countsAfterASignal_onlyOnRequest() {
    ShutdownSignals signals = new ShutdownSignals();
    ShutdownSignals.Registration registration = signals.register(() -> {});
    signals.stop(Duration.ZERO);
    assertThat(signals.overridesSignalStatus()).isFalse();
    registration.keepingStatus().close();
    assertThat(signals.overridesSignalStatus()).isTrue();
  }
}

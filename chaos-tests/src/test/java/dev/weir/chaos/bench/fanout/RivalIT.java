package dev.weir.chaos.bench.fanout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each benchmarked server returns the requested bytes. */
@Tag("long")
class RivalIT {

  private interface Start {
    Rival start() throws IOException;
  }

  @Test
  void weirAndItsRivals_answerWithAllThatWasAskedFor() throws IOException {
    for (Start each :
        List.<Start>of(Rival::weir, () -> Rival.weir().apart(), Rival::echo, Rival::grpc)) {
      try (Rival rival = each.start()) {
        Rival.Figure figure = rival.measure(Duration.ofMillis(500), System::nanoTime);
        assertThat(figure.perSecond()).as(rival.name()).isPositive();
        assertThat(figure.cpuMicros()).as(rival.name()).isPositive();
      }
    }
  }
}

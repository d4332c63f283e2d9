package dev.weir.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ControlledDelayTest {

  private static final long SECOND = 1_000_000_000;

  @Test
  void secondBurst_waitsForItsOwnFirstTurns() {
    ControlledDelay delay = new ControlledDelay();
    delay.waiting(0, 2_000);
    for (int i = 0; i < 2_000; i++) {
      delay.dequeued(i * SECOND / 2_000);
    }
    delay.waiting(SECOND, 0);

    delay.waiting(60 * SECOND, 3_000);
    delay.dequeued(61 * SECOND);

    assertThat(delay.mayWait(62 * SECOND, 3_000, 5 * SECOND)).isTrue();
  }
}

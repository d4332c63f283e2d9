package dev.weir.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.evidence.Amplification;
import org.junit.jupiter.api.Test;

class RepeatingTest {

  private static final int CREDIT = 20;

  private final Repeating repeating = new Repeating();

  @Test
  void longTimeWithoutFailures_isNoLicenceForAStorm() {
    repeating.look(1_000, 0);
    repeating.look(2_000, 0);
    repeating.look(2_010, 60);
    repeating.look(9_000, 60);
    assertThat(repeating.told("eu-1", CREDIT)).isEqualTo(new Amplification("eu-1", 60, 10, CREDIT));
  }

  @Test
  void failuresThatArePaidForMeanwhile_areStretchesOfTheirOwn() {
    repeating.look(10, 5);
    repeating.look(100, 5);
    repeating.look(110, 9);
    assertThat(repeating.told("eu-1", CREDIT)).isEqualTo(new Amplification("eu-1", 5, 10, CREDIT));
  }

  @Test
  void processThatIsStartedAgain_countsFromTheBeginning() {
    repeating.look(100, 5);
    repeating.restarted();
    repeating.look(10, 8);
    assertThat(repeating.told("eu-1", CREDIT)).isEqualTo(new Amplification("eu-1", 8, 10, CREDIT));
  }
}

package dev.weir.node.copy.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.state.Pass.Stage;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ProofTest {

  private static final Proof COPYING = begin(Proof.starting(0));
  private static final Proof COPIED = end(COPYING, true);
  private static final Proof COMPARING = begin(COPIED.comparing(0));
  private static final Proof PROVEN = end(COMPARING, true);

  private static Proof begin(Proof proof) {
    return proof.begun(proof.latest().round(), 0);
  }

  private static Proof end(Proof proof, boolean succeeded) {
    return proof.ended(proof.latest(), succeeded, 0);
  }

  @Test
  void eachStep_saysWhatIsMissing() {
    assertThat(COPYING.doubt()).contains("the history has not ended");
    assertThat(end(COPYING, false).doubt()).contains("the history has failed ranges");
    assertThat(COPIED.doubt().orElseThrow()).startsWith("no comparison has run");
    assertThat(COMPARING.doubt()).contains("the comparison has not ended");
    assertThat(end(COMPARING, false).doubt().orElseThrow()).contains("failed or differing");
    assertThat(PROVEN.doubt()).isEmpty();
    assertThat(PROVEN.withGap("a died", 0).doubt().orElseThrow()).contains("because a died");
  }

  @Test
  void gapDuringAComparison_spoilsIt() {
    assertThat(end(COMPARING.withGap("a died", 0), true).proven()).isFalse();
  }

  @Test
  void gapWhileAComparisonWaits_comesBeforeIt() {
    assertThat(end(begin(COPIED.comparing(0).withGap("a died", 0)), true).proven()).isTrue();
  }

  @Test
  void gapBeforeTheHistory_isNone() {
    assertThat(Proof.starting(0).withGap("a died", 0).gap()).isEmpty();
  }

  @Test
  void lastingCause_isRecordedOnceUntilItSpoilsAComparison() {
    Proof once = COPIED.withGap("old node", 0);
    assertThat(once.withGap("old node", 1_000)).isEqualTo(once);
    assertThat(end(begin(once.comparing(0)).withGap("old node", 1_000), true).proven()).isFalse();
  }

  @Test
  void failedComparison_resumesUnlessAGapCame() {
    Proof failed = end(COMPARING, false);
    int number = failed.latest().number();
    assertThat(begin(failed.comparing(0)).latest().number()).isEqualTo(number);
    assertThat(begin(failed.withGap("x", 0).comparing(0)).latest().number()).isNotEqualTo(number);
    assertThat(begin(failed.comparing(0).withGap("x", 0)).latest().number()).isNotEqualTo(number);
  }

  @Test
  void repeatedComparison_keepsTheProofUntilItFails() {
    Proof again = begin(PROVEN.comparing(0));
    assertThat(again.latest().number()).isNotEqualTo(PROVEN.latest().number());
    assertThat(again.proven()).isTrue();
    assertThat(end(again, false).proven()).isFalse();
    assertThat(again.refuted().doubt()).contains("the comparison has not ended");
  }

  @Test
  void lateVerdict_ofAnEarlierRound_changesNothing() {
    Proof next = begin(COMPARING.withGap("x", 0).comparing(0));
    assertThat(next.ended(COMPARING.latest(), true, 0)).isEqualTo(next);
  }

  @Test
  void historyThatSucceedsAfterAComparisonBegan_needsANewOne() {
    Proof comparing = begin(end(COPYING, false).comparing(0));
    assertThat(end(comparing, true).proven()).isFalse();
    Proof retried = comparing.ended(comparing.history(), true, 0);
    assertThat(retried.history().stage()).isEqualTo(Stage.SUCCEEDED);
    assertThat(end(retried, true).proven()).isFalse();
  }

  /** The model remembers the step of the last gap, and the step at which each pass first began. */
  @Test
  void inAnyOrder_onlyAComparisonAfterTheLastGapProves() {
    Random random = new Random(1);
    Proof proof = COPIED;
    int lastGap = 0;
    int passBegan = 0;
    int provingPassBegan = -1;
    int begunNumber = 0;
    int proofs = 0;
    for (int step = 1; step < 20_000; step++) {
      switch (random.nextInt(5)) {
        case 0 -> {
          proof = proof.withGap("always the same", step);
          lastGap = step;
        }
        case 1 -> proof = proof.comparing(step);
        case 2 -> proof = begin(proof);
        default -> {
          boolean runs = proof.latest().stage() == Stage.RUNNING;
          proof = end(proof, random.nextBoolean());
          provingPassBegan = runs ? passBegan : provingPassBegan;
        }
      }
      if (proof.latest().stage() == Stage.RUNNING && proof.latest().number() != begunNumber) {
        begunNumber = proof.latest().number();
        passBegan = step;
      }
      if (proof.proven()) {
        proofs++;
        assertThat(provingPassBegan).isGreaterThan(lastGap);
      }
    }
    assertThat(proofs).isPositive();
  }
}

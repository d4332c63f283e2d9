package dev.weir.node.copy.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.state.Pass.Stage;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ProofTest {

  private static final Optional<RangeSet> ALL = Optional.empty();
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
    assertThat(COPYING.doubt()).contains("the backfill has not ended");
    assertThat(end(COPYING, false).doubt()).contains("the backfill has failed ranges");
    assertThat(COPIED.doubt().orElseThrow()).startsWith("no comparison has run");
    assertThat(COMPARING.doubt()).contains("the comparison has not ended");
    assertThat(end(COMPARING, false).doubt().orElseThrow()).contains("failed or differing");
    assertThat(PROVEN.doubt()).isEmpty();
    assertThat(PROVEN.withGap("a died", ALL, 0).doubt().orElseThrow()).contains("because a died");
  }

  @Test
  void gapDuringAComparison_spoilsIt() {
    assertThat(end(COMPARING.withGap("a died", ALL, 0), true).proven()).isFalse();
  }

  @Test
  void gapWhileAComparisonWaits_comesBeforeIt() {
    assertThat(end(begin(COPIED.comparing(0).withGap("a died", ALL, 0)), true).proven()).isTrue();
  }

  @Test
  void gapBeforeTheBackfill_isNone() {
    assertThat(Proof.starting(0).withGap("a died", ALL, 0).gap()).isEmpty();
  }

  @Test
  void lastingCause_isRecordedOnceUntilItSpoilsAComparison() {
    Proof once = COPIED.withGap("old node", ALL, 0);
    assertThat(once.withGap("old node", ALL, 1_000)).isEqualTo(once);
    assertThat(end(begin(once.comparing(0)).withGap("old node", ALL, 1_000), true).proven())
        .isFalse();
  }

  @Test
  void failedComparison_resumesUnlessAGapCame() {
    Proof failed = end(COMPARING, false);
    int number = failed.latest().number();
    assertThat(begin(failed.comparing(0)).latest().number()).isEqualTo(number);
    assertThat(begin(failed.withGap("x", ALL, 0).comparing(0)).latest().number())
        .isNotEqualTo(number);
    assertThat(begin(failed.comparing(0).withGap("x", ALL, 0)).latest().number())
        .isNotEqualTo(number);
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
    Proof next = begin(COMPARING.withGap("x", ALL, 0).comparing(0));
    assertThat(next.ended(COMPARING.latest(), true, 0)).isEqualTo(next);
  }

  @Test
  void retryAfterAComparisonBegan_voidsItsRange() {
    Proof copied = end(COPYING, false);
    assertThat(copied.withRetry(7, 0)).isEqualTo(copied);
    Proof comparing = begin(copied.comparing(0));
    assertThat(end(comparing, true).proven()).isFalse();

    Proof retried = end(comparing.withRetry(7, 0).ended(comparing.history(), true, 0), true);
    assertThat(retried.history().stage()).isEqualTo(Stage.SUCCEEDED);
    assertThat(retried.proven()).isFalse();
    assertThat(begin(retried.comparing(0)).latest().redo()).contains(RangeSet.of(7, 8));
  }

  @Test
  void gapInSomeRanges_repeatsOnlyThose() {
    Proof altered = PROVEN.withGap("altered", Optional.of(RangeSet.of(32, 64)), 0);
    assertThat(altered.proven()).isFalse();

    Proof again = begin(altered.comparing(0));
    assertThat(again.latest().number()).isEqualTo(PROVEN.latest().number());
    assertThat(again.latest().redo()).contains(RangeSet.of(32, 64));
    assertThat(end(again, true).proven()).isTrue();
  }

  /** The model keeps each range's job, and whether a gap has come since its last look. */
  @Test
  void inAnyOrder_noRangeIsProvenWithoutALookAfterItsLastGap() {
    Random random = new Random(2);
    Proof proof = COPIED;
    Job[] jobs = new Job[4];
    boolean[] isDamaged = new boolean[jobs.length];
    int number = 0;
    int proofs = 0;
    for (int step = 0; step < 50_000; step++) {
      int range = random.nextInt(jobs.length);
      switch (random.nextInt(12)) {
        case 0 -> {
          proof = proof.withGap("the same", Optional.of(RangeSet.of(range, range + 1)), step);
          isDamaged[range] = true;
        }
        case 1 -> {
          if (range == 0) {
            proof = proof.withGap("the same", ALL, step);
            Arrays.fill(isDamaged, true);
          }
        }
        case 2 -> proof = proof.comparing(step);
        case 3 -> proof = begin(proof);
        default -> proof = look(proof, jobs, isDamaged, range, random.nextInt(5) == 0);
      }
      if (proof.latest().number() != number) {
        number = proof.latest().number();
        Arrays.setAll(jobs, Job::untouched);
      }
      if (proof.proven()) {
        proofs++;
        assertThat(isDamaged).doesNotContain(true);
      }
    }
    assertThat(proofs).isGreaterThan(100);
  }

  private static Proof look(
      Proof proof, Job[] jobs, boolean[] isDamaged, int range, boolean differs) {
    Pass pass = proof.latest();
    if (pass.stage() != Stage.RUNNING) {
      return proof;
    }
    if (jobs[range].result(pass).isEmpty()) {
      var result = new RangeResult(1, List.of(), differs ? 1 : 0, List.of(), 0);
      jobs[range] =
          new Job(
              range, 1, Optional.empty(), Optional.of(jobs[range].after(pass, List.of(result), 0)));
      isDamaged[range] &= differs;
    }
    Totals totals = Totals.of(List.of(jobs), pass);
    return totals.rangesTried() < jobs.length
        ? proof
        : end(proof, totals.rangesDone() == jobs.length);
  }
}

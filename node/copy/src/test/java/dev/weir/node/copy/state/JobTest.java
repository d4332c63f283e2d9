package dev.weir.node.copy.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.TokenRange;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobTest {

  private static final Pass BACKFILL = Pass.backfill(0).begun(0, Optional.empty(), 0);
  private static final Pass COMPARISON = Pass.requested(2, 0).begun(0, Optional.empty(), 0);
  private static final TokenRange WHOLE = new TokenRange(0, 100);
  private static final TokenRange BAD = new TokenRange(40, 50);
  private static final RangeResult FAILED =
      new RangeResult(
          7, List.of(new Failure(BAD, RangeResult.Side.SOURCE, true, "timeout")), 0, List.of(), 0);

  private static RangeResult result(long differing, long changing) {
    return new RangeResult(3, List.of(), differing, List.of(), changing);
  }

  private static Job after(Job job, Pass pass, RangeResult result) {
    return new Job(0, 2, Optional.empty(), Optional.of(job.after(pass, List.of(result), 0)));
  }

  @Test
  void backfill_retriesOnlyWhatFailed_afterAGrowingPause() {
    Job once = after(Job.untouched(0), BACKFILL, FAILED);
    assertThat(once.parts(BACKFILL, WHOLE)).containsExactly(BAD);
    assertThat(once.isDue(BACKFILL, 1_999)).isFalse();
    assertThat(once.isDue(BACKFILL, 2_000)).isTrue();
    assertThat(after(once, BACKFILL, FAILED).isDue(BACKFILL, 3_999)).isFalse();

    Job done = after(once, BACKFILL, result(0, 0));
    assertThat(done.isDue(BACKFILL, Long.MAX_VALUE)).isFalse();
    assertThat(Totals.of(List.of(done), BACKFILL).rows()).isEqualTo(10);
  }

  @Test
  void resumedComparison_looksAgainAtAllButTheEqualRanges() {
    List<Job> jobs =
        List.of(
            after(Job.untouched(0), COMPARISON, result(0, 5)),
            after(Job.untouched(1), COMPARISON, result(2, 0)),
            after(Job.untouched(2), COMPARISON, FAILED));
    assertThat(jobs).noneMatch(job -> job.isDue(COMPARISON, Long.MAX_VALUE));
    assertThat(Totals.of(jobs, COMPARISON))
        .extracting(Totals::rangesDone, Totals::rangesDiffering, Totals::rangesFailed)
        .containsExactly(1, 1, 1);

    Pass resumed = COMPARISON.resumed();
    assertThat(jobs).map(job -> job.isDue(resumed, 0)).containsExactly(false, true, true);
    assertThat(jobs.getLast().parts(resumed, WHOLE)).containsExactly(WHOLE);
    assertThat(Totals.of(jobs, resumed).rangesTried()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 33, 1_000})
  void ranges_coverEachTablesRingOnce(int ranges) {
    Plan plan =
        new Plan(
            "",
            List.of(new Plan.Table("k.a", 3, 0), new Plan.Table("k.b", ranges, 0)),
            Plan.REVISION);
    long reached = Long.MIN_VALUE;
    for (int number = 3; number < plan.ranges(); number++) {
      Plan.Range range = plan.range(number);
      assertThat(range.table()).isEqualTo("k.b");
      assertThat(range.tokens().after()).isEqualTo(reached);
      assertThat(plan.number("k.b", reached + 1)).isEqualTo(number);
      reached = range.tokens().upTo();
      assertThat(plan.number("k.b", reached)).isEqualTo(number);
    }
    assertThat(reached).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void setWithTooManyRuns_joinsTheClosest_andLosesNoRange() {
    BitSet numbers = new BitSet();
    for (int i = 0; i < 3 * RangeSet.MAX_RUNS; i++) {
      numbers.set(2 * i);
    }
    RangeSet set = RangeSet.of(numbers).union(RangeSet.of(100_000, 100_001));

    assertThat(set.runs()).hasSizeLessThanOrEqualTo(RangeSet.MAX_RUNS);
    assertThat(numbers.stream()).allMatch(set::contains);
    assertThat(set.contains(100_000)).isTrue();
    assertThat(set.contains(99_999)).isFalse();
  }
}

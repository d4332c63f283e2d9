package dev.weir.chaos.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.checker.history.Outcome;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.node.foundation.config.ConfigFile;
import java.util.Map;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class DrillEvaluatorTest {

  private static final Offset<Double> EXACTLY = Offset.offset(1.0);

  @Test
  void allIsMet_passes() {
    DrillReport report = SampleRecordings.recoveringAfter(1_000).report();
    assertThat(report.reasons()).isEmpty();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.PASS);
    assertThat(report.outcome().status()).isZero();
  }

  @Test
  void recovery_endsWithTheLastOfTheSlowOnes_andIsSplit() {
    RecoveryTimes recovery =
        SampleRecordings.recoveringAfter(1_000)
            .moving(0.4, "eu: closed → open: dead")
            .report()
            .recovery();
    assertThat(recovery.total().orElseThrow()).isCloseTo(1_300, EXACTLY);
    assertThat(recovery.detection().orElseThrow()).isCloseTo(400, EXACTLY);
    assertThat(recovery.rerouting().orElseThrow()).isCloseTo(900, EXACTLY);
    assertThat(recovery.channels()).containsKeys("p50", "p90", "p99", "max");
    assertThat(recovery.channels().get("max")).isCloseTo(1_300, EXACTLY);
  }

  @Test
  void withoutABreaker_theFirstAnswerFromElsewhereIsTheDetection() {
    RecoveryTimes recovery = SampleRecordings.recoveringAfter(0).report().recovery();
    assertThat(recovery.total().orElseThrow()).isCloseTo(10, EXACTLY);
    assertThat(recovery.detection().orElseThrow()).isCloseTo(10, EXACTLY);
  }

  @Test
  void cqlViolation_deviates() {
    assertThat(SampleRecordings.recoveringAfter(0).readingCql(0).report().outcome())
        .isEqualTo(DrillOutcome.PASS);
    DrillReport report = SampleRecordings.recoveringAfter(0).readingCql(1).report();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.DEVIATED);
    assertThat(report.violations()).singleElement().asString().startsWith("I27 ");
  }

  @Test
  void cqlApplicationThatCannotWrite_isInconclusive() {
    DrillReport report =
        SampleRecordings.recoveringAfter(0).withCql(0, Outcome.UNKNOWN, false).report();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.INCONCLUSIVE);
  }

  @Test
  void cqlTrafficThatStaysAway_deviates() {
    DrillReport report = SampleRecordings.recoveringAfter(0).withCql(0, Outcome.OK, true).report();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.DEVIATED);
  }

  @Test
  void recoveryThatComesLate_deviates() {
    DrillReport report = SampleRecordings.recoveringAfter(3_000).report();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.DEVIATED);
    assertThat(report.outcome().status()).isEqualTo(1);
    assertThat(report.reasons()).anyMatch(reason -> reason.contains("recovery (rto)"));
  }

  @Test
  void recoveryThatNeverComes_deviates() {
    DrillReport report = SampleRecordings.recoveringAfter(20_000).report();
    assertThat(report.recovery().total()).isEmpty();
    assertThat(report.reasons()).anyMatch(reason -> reason.contains("never, before the heal"));
  }

  @Test
  void failures_deviate_inTheOtherRegionToo() {
    assertThat(
            SampleRecordings.recoveringAfter(0)
                .failing(SampleRecordings.EU, 1, 5_000)
                .report()
                .outcome())
        .isEqualTo(DrillOutcome.PASS);
    assertThat(missed(SampleRecordings.recoveringAfter(0).failing(SampleRecordings.EU, 5, 5_000)))
        .contains("failed requests");
    assertThat(missed(SampleRecordings.recoveringAfter(0).failing(SampleRecordings.US, 5, 5_000)))
        .contains("failed requests in us");
    assertThat(missed(SampleRecordings.recoveringAfter(0).failing(SampleRecordings.EU, 5, 15_000)))
        .containsExactly("failed requests after the heal");
  }

  @Test
  void missingWrites_deviate() {
    assertThat(missed(SampleRecordings.recoveringAfter(0).lacking("us", 2)))
        .containsExactly("acknowledged writes missing in the end");
  }

  @Test
  void staleRead_deviates() {
    assertThat(missed(SampleRecordings.recoveringAfter(0).readingStale()))
        .containsExactly("stale answers that do not say so", "invariants violated, all told");
  }

  @Test
  void retriesBeyondTheBudget_deviate() {
    assertThat(SampleRecordings.recoveringAfter(0).retrying(290).report().reasons()).isEmpty();
    assertThat(missed(SampleRecordings.recoveringAfter(0).retrying(291)))
        .containsExactly("requests sent again or beside");
  }

  @Test
  void lostDatabase_deviates_unlessABreakerOpens() {
    DrillSpec spec =
        DrillSpec.read(
            new ConfigFile("loss.yaml", "mode: database-only"),
            Map.of("scope.part", "database", "load.channels", "10"));
    SampleRecordings run =
        SampleRecordings.recoveringAfter(0).moving(0.2, "us: closed → open: a remote region");
    assertThat(run.report(spec).outcome()).isEqualTo(DrillOutcome.DEVIATED);
    assertThat(run.report(spec).reasons()).anyMatch(reason -> reason.contains("a breaker opened"));

    run.moving(0.4, "eu: closed → open: dead").moving(11, "eu: returning → closed: all are back");
    assertThat(run.report(spec).reasons()).isEmpty();
  }

  @Test
  void anUnmeasuredRpo_isInconclusive_ifTheDatabaseWasDown() {
    SampleRecordings run = SampleRecordings.recoveringAfter(0).withUnreadableSurvivor();
    assertThat(run.report().outcome()).isEqualTo(DrillOutcome.INCONCLUSIVE);
    assertThat(run.report().reasons()).singleElement().asString().contains("rpo is unknown");

    DrillSpec nodesOnly =
        DrillSpec.read(
            new ConfigFile("nodes.yaml", "mode: kill"),
            Map.of("scope.part", "nodes", "load.channels", "10"));
    assertThat(run.report(nodesOnly).outcome()).isEqualTo(DrillOutcome.PASS);
  }

  @Test
  void anUnmeasuredRpo_isNotComparedWithTheLastDrill() {
    DrillReport measured = SampleRecordings.recoveringAfter(0).report();
    DrillReport unmeasured = SampleRecordings.recoveringAfter(0).withUnreadableSurvivor().report();
    assertThat(ReportDiff.between(measured, measured).changes())
        .extracting(ReportDiff.Change::what)
        .contains("missing while away");
    assertThat(ReportDiff.between(measured, unmeasured).changes())
        .extracting(ReportDiff.Change::what)
        .doesNotContain("missing while away");
  }

  @Test
  void aDrillThatProvesNothing_isNeverGreen() {
    DrillReport report =
        SampleRecordings.recoveringAfter(0).provingNothing("too little traffic").report();
    assertThat(report.bars()).allMatch(ObjectiveResult::met);
    assertThat(report.outcome()).isEqualTo(DrillOutcome.INCONCLUSIVE);
    assertThat(report.outcome().status()).isEqualTo(4);
    assertThat(report.reasons()).containsExactly("too little traffic");
  }

  @Test
  void withoutAFault_noObjectiveIsChecked() {
    DrillReport report =
        SampleRecordings.recoveringAfter(0).unharmed().provingNothing("no calm").report();
    assertThat(report.bars()).isEmpty();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.INCONCLUSIVE);
  }

  @Test
  void missingWrites_deviate_evenWithoutAFault() {
    DrillReport report =
        SampleRecordings.recoveringAfter(0)
            .unharmed()
            .provingNothing("no calm")
            .lacking("us", 7)
            .report();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.DEVIATED);
  }

  @Test
  void drillWithoutAFault_doesNotPass() {
    assertThat(SampleRecordings.recoveringAfter(0).unharmed().report().outcome())
        .isEqualTo(DrillOutcome.INCONCLUSIVE);
  }

  @Test
  void abortedDrill_reportsTheReason() {
    DrillReport report = SampleRecordings.recoveringAfter(0).brokenOff("weir drill stop").report();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.ABORTED);
    assertThat(report.outcome().status()).isEqualTo(3);
    assertThat(report.reasons()).containsExactly("weir drill stop");
  }

  @Test
  void writesOfUnknownOutcome_areResolvedByTheSweep() {
    assertThat(SampleRecordings.recoveringAfter(0).unknownWrite(77, true).report().data())
        .extracting(DataFindings::unknown, DataFindings::unknownApplied)
        .containsExactly(1L, 1L);
    assertThat(SampleRecordings.recoveringAfter(0).unknownWrite(77, false).report().data())
        .extracting(DataFindings::unknown, DataFindings::unknownApplied)
        .containsExactly(1L, 0L);
  }

  @Test
  void breakers_areCounted() {
    DrillReport report =
        SampleRecordings.recoveringAfter(0)
            .moving(-1, "eu: closed → open: before the fault")
            .moving(0.5, "eu: closed → open: half of the calls failed; not closed → open before")
            .moving(3, "eu: open → half-open: it answers")
            .moving(11, "eu: returning → closed: all are back")
            .report();
    assertThat(report.openings()).isEqualTo(1);
    assertThat(report.closings()).isEqualTo(1);
  }

  private static java.util.List<String> missed(SampleRecordings recordings) {
    DrillReport report = recordings.report();
    assertThat(report.outcome()).isEqualTo(DrillOutcome.DEVIATED);
    return report.bars().stream()
        .filter(objective -> !objective.met())
        .map(ObjectiveResult::what)
        .toList();
  }

  @Test
  void fewCallers_recoverToo() {
    assertThat(SampleRecordings.recoveringAfter(0, 450).report().recovery().total()).contains(10.0);
    assertThat(SampleRecordings.recoveringAfter(1_000, 450).report().recovery().total())
        .contains(1_300.0);
    assertThat(SampleRecordings.recoveringAfter(10_000, 450).report().recovery().total()).isEmpty();
  }
}

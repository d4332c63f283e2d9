package dev.weir.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.checker.evidence.Period;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.sim.faults.SimFault;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Times are in seconds. The run starts at 100 and its faults end at 200. */
class FaultPeriodsTest {

  private static final PlannedFault KILLED = planned(Fault.NODE_KILLED, 10, 60);

  @Test
  void onlyFault_isAloneAllTheTime() {
    assertThat(periods(KILLED)).containsExactly(seconds(110, 170));
  }

  @Test
  void otherFaults_countForTenSecondsAfterHealing() {
    assertThat(periods(KILLED, planned(Fault.PAUSES, 30, 5), planned(Fault.LOSS, 0, 5)))
        .containsExactly(seconds(115, 125), seconds(145, 170));
  }

  @Test
  void shortPeriod_isIgnored() {
    assertThat(periods(KILLED, planned(Fault.PAUSES, 14, 60))).isEmpty();
  }

  @Test
  void finalHealing_endsThePeriod() {
    assertThat(periods(planned(Fault.NODE_KILLED, 80, 60))).containsExactly(seconds(180, 200));
  }

  @Test
  void requestsThatTheNextFaultMayHit_areNotChecked() {
    assertThat(periods(KILLED, planned(Fault.PAUSES, 30, 5)))
        .containsExactly(seconds(110, 125), seconds(145, 170));
  }

  @Test
  void failoverThatOutlastsAnEarlierFault_countsAsThatFault() {
    List<Period> failedOver = List.of(seconds(102, 130));
    assertThat(run(failedOver, KILLED, planned(Fault.PAUSES, 0, 5)).periodsAfterReturn(KILLED))
        .containsExactly(seconds(130, 170));
  }

  @Test
  void failoverThatTheFaultItselfCauses_excusesNothing() {
    List<Period> failedOver = List.of(seconds(112, 130));
    assertThat(run(failedOver, KILLED, planned(Fault.PAUSES, 0, 5)).periodsAfterReturn(KILLED))
        .containsExactly(seconds(115, 170));
    assertThat(run(failedOver, KILLED, planned(Fault.PAUSES, 13, 1)).periodsAfterReturn(KILLED))
        .containsExactly(seconds(124, 170));
  }

  private static List<Period> periods(PlannedFault one, PlannedFault... others) {
    return run(List.of(), one, others).periods(one);
  }

  private static FaultPeriods run(
      List<Period> failedOver, PlannedFault one, PlannedFault... others) {
    Map<PlannedFault, SimFault> simFaults = new LinkedHashMap<>();
    simFaults.put(one, null);
    for (PlannedFault other : others) {
      simFaults.put(other, null);
    }
    return new FaultPeriods(simFaults, List.of(), failedOver, nanos(100), nanos(200), nanos(230));
  }

  private static PlannedFault planned(Fault fault, long begins, long lasts) {
    return new PlannedFault(fault, Duration.ofSeconds(begins), Duration.ofSeconds(lasts), 0);
  }

  private static Period seconds(long from, long to) {
    return new Period(nanos(from), nanos(to));
  }

  private static long nanos(long seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }
}

package dev.weir.chaos.sim;

import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.evidence.Refuge;
import dev.weir.chaos.evidence.Service;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.history.RecordedHistory;
import dev.weir.chaos.history.Stretch;
import java.time.Duration;
import java.util.List;

/**
 * Measures requests while all databases are slow and no other fault is active. They must succeed
 * (I23) and stay in their home region (I17).
 */
final class SlowRegions {

  /** The time that nodes need to measure the remote regions. */
  private static final Duration FOUND_OUT = Duration.ofSeconds(10);

  private final Alone alone;
  private final RecordedHistory history;
  private final Duration slowCall;

  /**
   * Creates the observer.
   *
   * @param slowCall {@code failover.slow-call}; a slower region is not a failover target
   */
  SlowRegions(Alone alone, RecordedHistory history, Duration slowCall) {
    this.alone = alone;
    this.history = history;
    this.slowCall = slowCall;
  }

  void tell(List<PlannedFault> faults, Observations observations) {
    for (PlannedFault planned : faults) {
      if (planned.fault() == Fault.ALL_SLOW) {
        tell(planned, observations);
      }
    }
  }

  private void tell(PlannedFault allSlow, Observations observations) {
    String where = "callers while all regions are slow";
    for (Period period : alone.periods(allSlow)) {
      Stretch met =
          Stretch.of(
              history,
              period.fromNanos() + FOUND_OUT.toNanos(),
              period.toNanos(),
              Stretch::needsOneRegion);
      observations.served(
          new Service(where, met.operations(), met.failed(), met.failures().toString()));
      if (met.p50Millis() > slowCall.toMillis()) {
        observations.soughtRefuge(new Refuge(where, met.answered(), met.away()));
      }
    }
  }
}

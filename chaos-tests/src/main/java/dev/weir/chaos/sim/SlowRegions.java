package dev.weir.chaos.sim;

import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.history.RecordedHistory;
import dev.weir.chaos.history.Stretch;
import dev.weir.chaos.observed.Observations;
import dev.weir.chaos.observed.Period;
import dev.weir.chaos.observed.Refuge;
import dev.weir.chaos.observed.Service;
import java.time.Duration;
import java.util.List;

/**
 * How callers fare while the databases of all regions are slow, and nothing else is wrong: they are
 * answered (I23), and by their own region, since no other is better (I17).
 */
final class SlowRegions {

  /** So long it may take until nodes know how slow other regions are. */
  private static final Duration FOUND_OUT = Duration.ofSeconds(10);

  private final Alone alone;
  private final RecordedHistory history;
  private final Duration slowCall;

  /**
   * Of a run.
   *
   * @param slowCall {@code failover.slow-call}: a region that takes longer is no refuge
   */
  SlowRegions(Alone alone, RecordedHistory history, Duration slowCall) {
    this.alone = alone;
    this.history = history;
    this.slowCall = slowCall;
  }

  /** Tells how callers fared where such a fault was alone. */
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

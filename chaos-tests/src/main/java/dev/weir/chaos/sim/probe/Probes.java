package dev.weir.chaos.sim.probe;

import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.chaos.sim.cluster.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** All probes of a run. */
public final class Probes {

  private final List<Probe> all = new ArrayList<>();

  /**
   * Creates the probes for the run's traits and faults. Probes that need exact clocks are skipped
   * if clocks jump.
   */
  public Probes(Stage stage, Set<Fault> faults) {
    Set<Trait> traits = stage.plan().traits();
    boolean exactClocks = !faults.contains(Fault.CLOCKS);
    if (exactClocks
        && (traits.contains(Trait.FAST_DATABASE)
            || traits.contains(Trait.CLOCK_AHEAD)
            || faults.contains(Fault.ONE_CLOCK))) {
      all.add(new SteadyWriter(stage));
    }
    if (traits.contains(Trait.CLOCK_AHEAD)) {
      all.add(new ClockAhead(stage));
    }
    if (traits.contains(Trait.OLD_SESSIONS)) {
      all.add(new OldSessions(stage));
    }
    if (traits.contains(Trait.SHORT_LIVED)) {
      all.add(new ShortLived(stage));
    }
    if (traits.contains(Trait.PAGERS)) {
      all.add(new Pagers(stage));
    }
    if (exactClocks && traits.contains(Trait.PURGES)) {
      all.add(new Purges(stage));
    }
    if (traits.contains(Trait.BULK) || traits.contains(Trait.PURGES)) {
      all.add(new BulkWriter(stage));
    }
    if (exactClocks && traits.contains(Trait.LATE_APPENDS)) {
      all.add(new LateAppends(stage));
    }
    if (traits.contains(Trait.RIVAL_IMPORTS)) {
      all.add(new RivalImports(stage));
    }
  }

  /**
   * Starts all probes.
   *
   * @param quiet the period from the recovery deadline to the end of the load
   */
  public void start(Period quiet) {
    all.forEach(probe -> probe.start(quiet));
  }

  /** Cancels the probes' scheduled tasks. */
  public void finish() {
    all.forEach(Probe::finish);
  }

  /** Whether all probes are finished and have no open request. */
  public boolean isOver() {
    return all.stream().allMatch(Probe::isOver);
  }

  public void tell(Observations observations) {
    all.forEach(probe -> probe.tell(observations));
  }
}

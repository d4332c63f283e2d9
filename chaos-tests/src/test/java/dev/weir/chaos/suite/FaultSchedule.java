package dev.weir.chaos.suite;

import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The workload and faults of one run.
 *
 * @param seed seed of the workload
 * @param faults faults timed from the end of the baseline period
 */
public record FaultSchedule(Workload workload, long seed, List<PlannedFault> faults) {

  public FaultSchedule {
    faults = List.copyOf(faults);
  }

  /** Such as {@code F4+F21 hot}. */
  public String name() {
    return numbers() + " " + workload.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether a storm is the only fault. Only such a run judges latency. */
  boolean isLoneStorm() {
    return faults.size() == 1 && faults.getFirst().fault() == Fault.STORM;
  }

  /** Such as {@code F4+F21}. */
  String numbers() {
    return faults.stream()
        .map(PlannedFault::fault)
        .map(Fault::number)
        .collect(Collectors.joining("+"));
  }

  @Override
  public String toString() {
    return name();
  }
}

package dev.weir.chaos.suite;

import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The standard schedules: each fault alone and selected pairs, rotating through the workloads. */
public final class FaultSchedules {

  /** Selects a short list of schedules. */
  public static final String SELECTION = "selection";

  /** Selects all schedules. */
  public static final String ALL = "all";

  private static final Duration FIRST = Duration.ofSeconds(1);
  private static final Duration SECOND = Duration.ofSeconds(3);
  private static final List<String> SELECTED = List.of("F1", "F10", "F23");

  /** Faults that are known to occur together. */
  private static final List<List<Fault>> PAIRS =
      List.of(
          List.of(Fault.NODE_KILLED, Fault.SLOW_DATABASE),
          List.of(Fault.NODE_FROZEN, Fault.PARTITION),
          List.of(Fault.COORDINATOR_KILLED, Fault.PAUSES),
          List.of(Fault.REGION_RESTARTED, Fault.STORM),
          List.of(Fault.REGIONS_CUT, Fault.REGION_LOST),
          List.of(Fault.REGIONS_CUT, Fault.NODE_KILLED),
          List.of(Fault.DATABASE_ERRORS, Fault.STORM),
          List.of(Fault.SLOW_DATABASE, Fault.OVERLOAD),
          List.of(Fault.ROLLING_RESTART, Fault.MIXED_VERSIONS),
          List.of(Fault.PARTITION, Fault.REGION_LOST),
          List.of(Fault.ONE_WAY_PARTITION, Fault.LOST_CLIENT),
          List.of(Fault.TIMERS, Fault.DATABASE_ERRORS));

  private FaultSchedules() {}

  public static List<FaultSchedule> all() {
    List<FaultSchedule> all = new ArrayList<>();
    for (Fault fault : Fault.ofProcesses()) {
      // These runs use no access tokens.
      if (fault != Fault.BAD_TOKENS) {
        all.add(schedule(all.size(), List.of(fault)));
      }
    }
    for (List<Fault> pair : PAIRS) {
      all.add(schedule(all.size(), pair));
    }
    return all;
  }

  /**
   * Selects schedules by name.
   *
   * @param names {@value #SELECTION}, {@value #ALL}, or fault numbers such as {@code F1,F4+F10}; a
   *     suffix as in {@code F23:7} sets the seed and allows any combination
   * @throws IllegalArgumentException if a name is unknown
   */
  public static List<FaultSchedule> named(String names) {
    if (names.equals(ALL)) {
      return all();
    }
    List<String> wanted = names.equals(SELECTION) ? SELECTED : Arrays.asList(names.split(",", -1));
    return wanted.stream().map(FaultSchedules::one).toList();
  }

  private static FaultSchedule one(String name) {
    int colon = name.indexOf(':');
    if (colon >= 0) {
      return schedule(
          Integer.parseInt(name.substring(colon + 1)), faults(name.substring(0, colon)));
    }
    return all().stream()
        .filter(each -> each.numbers().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no schedule '%s'".formatted(name)));
  }

  private static List<Fault> faults(String numbers) {
    return Arrays.stream(numbers.split("\\+"))
        .map(number ->
            Fault.of(number)
                .orElseThrow(() -> new IllegalArgumentException("no fault '%s'".formatted(number))))
        .toList();
  }

  /** Builds a schedule in which the second fault starts two seconds after the first. */
  private static FaultSchedule schedule(int number, List<Fault> faults) {
    Workload[] workloads = Workload.values();
    List<PlannedFault> plans = new ArrayList<>();
    for (Fault fault : faults) {
      plans.add(
          new PlannedFault(
              fault, plans.isEmpty() ? FIRST : SECOND, lasts(fault), 100L * number + plans.size()));
    }
    return new FaultSchedule(workloads[number % workloads.length], number, plans);
  }

  private static Duration lasts(Fault fault) {
    return switch (fault) {
      case NODE_KILLED, OWNER_KILLED, COORDINATOR_KILLED, REGION_RESTARTED -> Duration.ofSeconds(5);
      case ROLLING_RESTART, ALL_RESTARTED, BAD_CERTIFICATES -> Duration.ofSeconds(1);
      case SLOW_PEERS -> Duration.ofSeconds(14);
      default -> Duration.ofSeconds(8);
    };
  }
}

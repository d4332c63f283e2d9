package dev.weir.chaos.sim;

import dev.weir.chaos.checker.evidence.HotChannelStorm;
import dev.weir.chaos.checker.evidence.Observations;
import dev.weir.chaos.checker.evidence.Period;
import dev.weir.chaos.checker.evidence.SingleFaultPeriod;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.sim.faults.SimFault;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the periods of a run with no fault or exactly one. Only then is it known which callers
 * should be unaffected (invariants I15 and I19).
 */
final class FaultPeriods {

  /** How long a healed fault may still have effects. */
  private static final Duration AFTER = Duration.ofSeconds(10);

  private static final Duration LONGEST_REQUEST =
      Duration.ofMillis(PlanGenerator.MAX_TIMEOUT_MILLIS);

  /** Single-node faults that must fail no request. */
  private static final Set<Fault> KILLS = EnumSet.of(Fault.NODE_KILLED, Fault.OWNER_KILLED);

  /** Single-node faults that may fail requests until peers take over. */
  private static final Set<Fault> TOLERATED = EnumSet.of(Fault.NODE_CUT_OFF, Fault.ONE_CLOCK);

  private static final Duration TAKEN_OVER = Duration.ofSeconds(10);

  /** In a smaller region, repeated kills can take all nodes down at once. */
  private static final int ENOUGH_NODES = 3;

  private static final Duration WARM = Duration.ofSeconds(5);
  private static final Duration SHORTEST = Duration.ofSeconds(5);

  private final Map<PlannedFault, SimFault> simFaults;
  private final List<Period> unsettled;
  private final List<Period> failedOver;
  private final long begunNanos;
  private final long healedNanos;
  private final long untilNanos;

  /**
   * Creates the periods of a finished run.
   *
   * @param unsettled periods in which replicas lacked writes
   * @param failedOver periods in which a node's circuit breaker was not closed
   * @param begunNanos the start of the load, and time 0 of the plan
   * @param healedNanos when all faults had ended
   * @param untilNanos the end of the load
   */
  FaultPeriods(
      Map<PlannedFault, SimFault> simFaults,
      List<Period> unsettled,
      List<Period> failedOver,
      long begunNanos,
      long healedNanos,
      long untilNanos) {
    this.unsettled = List.copyOf(unsettled);
    this.failedOver = List.copyOf(failedOver);
    this.simFaults = simFaults;
    this.begunNanos = begunNanos;
    this.healedNanos = healedNanos;
    this.untilNanos = untilNanos;
  }

  /**
   * Reports each single-fault period.
   *
   * @param nodes the number of nodes per region
   */
  void report(Observations observations, List<Integer> nodes, ChannelId first, int channels) {
    Optional<Period> baseline =
        calm().stream()
            .filter(each -> each.length().compareTo(SHORTEST) >= 0)
            .max(Comparator.comparing(Period::length));
    Set<Integer> all = IntStream.range(0, channels).boxed().collect(Collectors.toSet());
    boolean othersTakeOver = nodes.stream().allMatch(count -> count >= ENOUGH_NODES);
    Map<Integer, Set<Integer>> everywhere =
        IntStream.range(0, nodes.size()).boxed().collect(Collectors.toMap(each -> each, _ -> all));
    simFaults.forEach((planned, simFault) -> {
      Map<Integer, Set<Integer>> untouched = new HashMap<>();
      for (int region = 0; region < nodes.size(); region++) {
        if (!simFault.touched().contains(region)) {
          untouched.put(region, all);
        }
      }
      for (Period period : periods(planned)) {
        simFault
            .hotChannel()
            .map(channel -> (int) (channel.value() - first.value()))
            .ifPresent(hot ->
                observations.add(
                    new HotChannelStorm(hot, baseline.orElse(nothing(period)), period)));
      }
      for (Period period : periodsAfterReturn(planned)) {
        if (KILLS.contains(planned.fault()) && othersTakeOver) {
          observations.add(
              new SingleFaultPeriod(planned.fault().number() + " alone", period, everywhere)
                  .strict());
        }
        long from = period.fromNanos() + TAKEN_OVER.toNanos();
        if (TOLERATED.contains(planned.fault()) && from < period.toNanos()) {
          observations.add(
              new SingleFaultPeriod(
                      planned.fault().number() + " alone, from ten seconds on",
                      new Period(from, period.toNanos()),
                      everywhere)
                  .strict());
        }
        if (!untouched.isEmpty()) {
          String name = planned.fault().number() + " alone";
          observations.add(new SingleFaultPeriod(name, period, untouched));
        }
      }
    });
  }

  private static Period nothing(Period period) {
    return new Period(period.fromNanos(), period.fromNanos());
  }

  /**
   * Periods in which reads flood one channel. They exclude overload faults, whose reads cannot
   * coalesce.
   */
  List<Period> storms() {
    List<Period> storms = new ArrayList<>();
    simFaults.forEach((planned, simFault) -> {
      if (simFault.hotChannel().isPresent()) {
        storms.addAll(
            withoutFaults(whole(planned, Duration.ZERO), other -> other.fault() == Fault.OVERLOAD));
      }
    });
    return storms;
  }

  /** Periods after the warm-up without a current or recent fault. */
  List<Period> calm() {
    List<Period> left =
        withoutFaults(new Period(begunNanos + WARM.toNanos(), untilNanos), _ -> true);
    for (Period each : unsettled) {
      Period affected = new Period(each.fromNanos(), each.toNanos() + AFTER.toNanos());
      left = left.stream().flatMap(period -> without(period, affected).stream()).toList();
    }
    return left;
  }

  /**
   * Periods in which only this fault had effects, and in which a new request ends before another
   * fault begins.
   */
  List<Period> periods(PlannedFault planned) {
    List<Period> alone =
        withoutFaults(whole(planned, Duration.ZERO), other -> !other.equals(planned)).stream()
            .filter(each -> each.length().compareTo(SHORTEST) >= 0)
            .toList();
    return withoutOthers(
        alone,
        planned,
        other -> new Period(other.fromNanos() - LONGEST_REQUEST.toNanos(), other.fromNanos()));
  }

  /** The parts of {@link #periods} in which no earlier fault still keeps a node failed over. */
  List<Period> periodsAfterReturn(PlannedFault planned) {
    return withoutOthers(
        periods(planned), planned, other -> new Period(other.fromNanos(), returnedAfter(other)));
  }

  /** Removes one period for each other fault, which follows from the time of that fault. */
  private List<Period> withoutOthers(
      List<Period> periods, PlannedFault planned, UnaryOperator<Period> removed) {
    List<Period> left = periods;
    for (PlannedFault other : simFaults.keySet()) {
      if (!other.equals(planned)) {
        Period gap = removed.apply(whole(other, Duration.ZERO));
        left = left.stream().flatMap(each -> without(each, gap).stream()).toList();
      }
    }
    return left;
  }

  /** When the nodes that failed over during a fault had returned. Relapses prolong that. */
  private long returnedAfter(Period fault) {
    return failedOver.stream()
        .filter(period -> fault.contains(period.fromNanos()))
        .mapToLong(Period::toNanos)
        .reduce(fault.toNanos(), Math::max);
  }

  /** Removes the times in which the matching faults had effects. */
  private List<Period> withoutFaults(Period period, Predicate<PlannedFault> which) {
    List<Period> left = List.of(period);
    for (PlannedFault fault : simFaults.keySet()) {
      if (which.test(fault)) {
        left = left.stream().flatMap(each -> without(each, whole(fault, AFTER)).stream()).toList();
      }
    }
    return left;
  }

  private Period whole(PlannedFault planned, Duration after) {
    long begins = begunNanos + planned.begins().toNanos();
    long ends = Math.min(healedNanos, begins + planned.lasts().toNanos());
    return new Period(begins, Math.max(begins, ends) + after.toNanos());
  }

  private static List<Period> without(Period period, Period other) {
    List<Period> left = new ArrayList<>(2);
    if (other.toNanos() <= period.fromNanos() || other.fromNanos() >= period.toNanos()) {
      left.add(period);
      return left;
    }
    if (other.fromNanos() > period.fromNanos()) {
      left.add(new Period(period.fromNanos(), other.fromNanos()));
    }
    if (other.toNanos() < period.toNanos()) {
      left.add(new Period(other.toNanos(), period.toNanos()));
    }
    return left;
  }
}

package dev.weir.chaos.sim;

import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.checker.Share;
import dev.weir.chaos.evidence.Breach;
import dev.weir.chaos.fault.Fault;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The result of one seed, without its history. */
record Run(
    long seed,
    long traceHash,
    long operations,
    Duration simulated,
    Map<Fault, Integer> fired,
    Optional<String> invalid,
    Map<Invariant, Share> shares,
    Map<Invariant, Long> judged,
    List<Breach> breaches) {

  /** Reported in place of an invariant if the simulation throws. */
  static final String CRASH = "crash";

  /** Reported in place of an invariant if two runs of a plan differ. */
  static final String NOT_THE_SAME = "not-the-same";

  Run {
    breaches = List.copyOf(breaches);
  }

  /** Runs a plan. An exception fails only this seed. */
  static Run of(SimPlan plan, Function<SimPlan, SimResult> simulation) {
    try {
      return of(simulation.apply(plan));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      StringWriter told = new StringWriter();
      e.printStackTrace(new PrintWriter(told));
      return new Run(
          plan.seed(),
          0,
          0,
          Duration.ZERO,
          Map.of(),
          Optional.empty(),
          Map.of(),
          Map.of(),
          List.of(new Breach(CRASH, told.toString().stripTrailing())));
    }
  }

  private static Run of(SimResult result) {
    return new Run(
        result.seed(),
        result.traceHash(),
        result.operations(),
        result.simulated(),
        result.fired(),
        result.invalid(),
        result.shares(),
        result.judged(),
        result.breaches());
  }

  /** Adds a breach if the second run of the plan has a different trace. */
  Run comparedWith(Run again) {
    if (traceHash == again.traceHash) {
      return this;
    }
    List<Breach> all = new ArrayList<>(breaches);
    all.add(
        new Breach(
            NOT_THE_SAME,
            "trace %016x, and %016x the second time".formatted(traceHash, again.traceHash)));
    return new Run(seed, traceHash, operations, simulated, fired, invalid, shares, judged, all);
  }

  boolean isFailure() {
    return !breaches.isEmpty();
  }

  /** The distinct violated invariants, in reported order. */
  List<String> broken() {
    return breaches.stream().map(Breach::invariant).distinct().toList();
  }
}

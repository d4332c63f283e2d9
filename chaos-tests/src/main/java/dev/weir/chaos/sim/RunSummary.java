package dev.weir.chaos.sim;

import dev.weir.chaos.checker.FailureRate;
import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.evidence.InvariantBreach;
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
record RunSummary(
    long seed,
    long traceHash,
    long operations,
    Duration simulated,
    Map<Fault, Integer> fired,
    Optional<String> invalid,
    Map<Invariant, FailureRate> failureRates,
    Map<Invariant, Long> judged,
    List<InvariantBreach> breaches) {

  /** Reported in place of an invariant if the simulation throws. */
  static final String CRASH = "crash";

  /** Reported in place of an invariant if two runs of a plan differ. */
  static final String NOT_THE_SAME = "not-the-same";

  RunSummary {
    breaches = List.copyOf(breaches);
  }

  /** Runs a plan. An exception fails only this seed. */
  static RunSummary of(SimPlan plan, Function<SimPlan, SimResult> simulation) {
    try {
      return of(simulation.apply(plan));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      StringWriter stackTrace = new StringWriter();
      e.printStackTrace(new PrintWriter(stackTrace));
      return new RunSummary(
          plan.seed(),
          0,
          0,
          Duration.ZERO,
          Map.of(),
          Optional.empty(),
          Map.of(),
          Map.of(),
          List.of(new InvariantBreach(CRASH, stackTrace.toString().stripTrailing())));
    }
  }

  private static RunSummary of(SimResult result) {
    return new RunSummary(
        result.seed(),
        result.traceHash(),
        result.operations(),
        result.simulated(),
        result.fired(),
        result.invalid(),
        result.failureRates(),
        result.judged(),
        result.breaches());
  }

  /** Adds a breach if the second run of the plan has a different trace. */
  RunSummary comparedWith(RunSummary again) {
    if (traceHash == again.traceHash) {
      return this;
    }
    List<InvariantBreach> all = new ArrayList<>(breaches);
    all.add(
        new InvariantBreach(
            NOT_THE_SAME,
            "trace %016x, and %016x the second time".formatted(traceHash, again.traceHash)));
    return new RunSummary(
        seed, traceHash, operations, simulated, fired, invalid, failureRates, judged, all);
  }

  boolean isFailure() {
    return !breaches.isEmpty();
  }

  /** The distinct violated invariants, in reported order. */
  List<String> broken() {
    return breaches.stream().map(InvariantBreach::invariant).distinct().toList();
  }
}

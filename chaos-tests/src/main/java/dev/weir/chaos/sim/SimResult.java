package dev.weir.chaos.sim;

import dev.weir.chaos.checker.FailureRate;
import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.evidence.InvariantBreach;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.history.RecordedHistory;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a run.
 *
 * @param traceHash equal for all runs of one plan
 * @param operations completed operations, including failures
 * @param simulated the virtual time that passed
 * @param fired how often each fault had an observable effect
 * @param invalid why the run proves nothing: too little traffic, or a fault without effect
 * @param failureRates failure rates by invariant
 * @param judged checked cases by invariant
 * @param breaches violations; any of them fails the run, even an invalid run
 */
public record SimResult(
    long seed,
    long traceHash,
    long operations,
    Duration simulated,
    Map<Fault, Integer> fired,
    Optional<String> invalid,
    Map<Invariant, FailureRate> failureRates,
    Map<Invariant, Long> judged,
    List<InvariantBreach> breaches,
    RecordedHistory history) {

  public SimResult {
    Map<Fault, Integer> sorted = new EnumMap<>(Fault.class);
    sorted.putAll(fired);
    fired = Collections.unmodifiableMap(sorted);
    failureRates = Map.copyOf(failureRates);
    judged = Map.copyOf(judged);
    breaches = List.copyOf(breaches);
  }

  public boolean isFailure() {
    return !breaches.isEmpty();
  }
}

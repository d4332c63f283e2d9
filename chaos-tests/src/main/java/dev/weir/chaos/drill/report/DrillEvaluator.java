package dev.weir.chaos.drill.report;

import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.checker.Violation;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.failover.ObjectiveResult;
import dev.weir.chaos.failover.ReturnDetector;
import dev.weir.chaos.history.OperationStats;
import dev.weir.chaos.history.OperationTimeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Evaluates a drill's recording and produces its report. */
public final class DrillEvaluator {

  private static final int MOST_TOLD = 20;

  private final DrillSpec spec;
  private final DrillRecording recording;
  private final PhaseTimes times;

  public DrillEvaluator(DrillSpec spec, DrillRecording recording) {
    this.spec = spec;
    this.recording = recording;
    this.times = recording.moments();
  }

  public DrillReport report(Provenance provenance) {
    RecoveryTimes recovery =
        RecoveryTimes.of(
            recording.history(),
            recording.home(),
            times,
            firstOpening(),
            spec.objectives().p99().toMillis());
    DataFindings data = DataFindings.of(recording, spec.load().channels());
    List<CallerStats> callers = callers();
    // Objectives apply only if a fault was injected.
    List<ObjectiveResult> objectives =
        recording.evidence().isEmpty()
            ? List.of()
            : new ObjectiveChecks(spec, recording, recovery, data)
                .judged(stretch(recording.home(), recoveredAt(recovery)));
    List<String> reasons = new ArrayList<>();
    DrillOutcome outcome = outcome(objectives, reasons);
    OptionalLong back =
        new ReturnDetector(recording.history(), recording.home()).at(times.healed(), times.end());
    return new DrillReport(
        spec.name(),
        spec.about(),
        spec.mode().word(),
        spec.scope().toString(),
        outcome,
        reasons,
        List.of(times.seconds(times.heal()), times.seconds(times.healed())),
        objectives,
        recovery,
        back.isEmpty() ? Optional.empty() : Optional.of((back.getAsLong() - times.healed()) / 1e6),
        data,
        callers,
        recording.usage(),
        recording.evidence(),
        moves("open"),
        moves("closed"),
        recording.events(),
        seconds(),
        recording.verdict().violations().stream()
            .filter(each -> each.invariant() != Invariant.ONE_OUTCOME)
            .limit(MOST_TOLD)
            .map(Violation::toString)
            .toList(),
        recording.callerFailures(),
        provenance,
        Optional.empty());
  }

  private DrillOutcome outcome(List<ObjectiveResult> objectives, List<String> reasons) {
    if (recording.aborted().isPresent()) {
      reasons.add(recording.aborted().get());
      return DrillOutcome.ABORTED;
    }
    List<String> missed =
        objectives.stream()
            .filter(objective -> !objective.met())
            .map(objective ->
                "%s: %s, asked is %s"
                    .formatted(objective.what(), objective.measured(), objective.bound()))
            .toList();
    boolean isWrong =
        recording.verdict().violated() > recording.verdict().tally(Invariant.ONE_OUTCOME).violated()
            || recording.missingAfter().values().stream().anyMatch(count -> count > 0);
    reasons.addAll(recording.inconclusive());
    if (!isWrong && (objectives.isEmpty() || !recording.inconclusive().isEmpty())) {
      return DrillOutcome.INCONCLUSIVE;
    }
    if (isWrong) {
      reasons.add("writes are missing, or answers broke a promise");
    }
    reasons.addAll(missed);
    return isWrong || !missed.isEmpty() ? DrillOutcome.DEVIATED : DrillOutcome.PASS;
  }

  private long recoveredAt(RecoveryTimes recovery) {
    return times.fault() + (long) (recovery.total().orElse(0.0) * 1e6);
  }

  /** Summarises a home region's requests from {@code from} until the heal. */
  private OperationStats stretch(int home, long from) {
    return stretch(home, from, times.heal());
  }

  private OperationStats stretch(int home, long from, long to) {
    return OperationStats.of(
        recording.history(),
        from,
        to,
        each -> each.terms().home() == home && OperationStats.needsOneRegion(each));
  }

  private List<CallerStats> callers() {
    List<CallerStats> callers = new ArrayList<>();
    recording
        .regions()
        .forEach((number, name) -> {
          callers.add(
              CallerStats.of(
                  name, DrillRecording.BEFORE, stretch(number, times.baseline(), times.fault())));
          callers.add(
              CallerStats.of(
                  name, DrillRecording.DURING, stretch(number, times.fault(), times.heal())));
          callers.add(
              CallerStats.of(
                  name, DrillRecording.AFTER, stretch(number, times.heal(), times.end())));
        });
    return callers;
  }

  private List<PerSecondStats> seconds() {
    return OperationTimeline.of(recording.history(), times.fault()).seconds().stream()
        .map(each ->
            new PerSecondStats(
                each.second(),
                recording.regions().getOrDefault(each.home(), "?"),
                each.stats().answered(),
                each.stats().failed(),
                each.stats().away(),
                each.stats().degraded(),
                each.stats().p50Millis(),
                each.stats().p99Millis()))
        .toList();
  }

  /** Returns when a circuit breaker first opened for the affected region after the fault. */
  private OptionalLong firstOpening() {
    String region = recording.regions().getOrDefault(recording.home(), "");
    return recording.events().stream()
        .filter(event -> event.seconds() >= 0)
        .filter(event -> event.what().startsWith(region + ":") && event.isMoveTo("open"))
        .mapToLong(event -> times.fault() + (long) (event.seconds() * 1e9))
        .min();
  }

  private long moves(String to) {
    return recording.events().stream()
        .filter(event -> event.seconds() >= 0)
        .filter(event -> event.isMoveTo(to))
        .count();
  }
}

package dev.weir.chaos.drill.report;

import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.checker.history.OperationStats;
import dev.weir.chaos.checker.history.OperationTimeline;
import dev.weir.chaos.drill.report.ObjectiveResult.Kind;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.FaultMode;
import dev.weir.chaos.drill.spec.FaultScope;
import dev.weir.chaos.drill.spec.Objectives;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Checks a drill's recording against its objectives and produces the report. The objectives' names
 * are stable, because they name the JUnit test cases.
 */
public final class DrillEvaluator {

  /** The name of the objective that a report has only if the drill has measured the rpo. */
  static final String RPO = "age of what is missing elsewhere while it is away (rpo)";

  private static final int MAX_LISTED_VIOLATIONS = 20;

  /** The request deadline plus 250 ms for a busy process to complete the call. */
  private static final double MAX_CALL_MILLIS = 3_250;

  private final DrillSpec spec;
  private final DrillRecording run;
  private final PhaseTimes times;
  private final RecoveryTimes recovery;
  private final DataFindings data;
  private final List<ObjectiveResult> results = new ArrayList<>();

  /** Evaluates a recording. Objectives apply only if a fault was injected. */
  public DrillEvaluator(DrillSpec spec, DrillRecording run) {
    this.spec = spec;
    this.run = run;
    times = run.times();
    OptionalLong opened =
        run.openings().mapToLong(event -> times.fault() + (long) (event.seconds() * 1e9)).min();
    recovery =
        RecoveryTimes.of(
            run.history(), run.localRegion(), times, opened, spec.objectives().p99().toMillis());
    data = DataFindings.of(run, spec.load().channels());
    if (!run.evidence().isEmpty()) {
      checkObjectives(spec.objectives());
      checkInvariants();
      run.cql().ifPresent(this::checkCql);
    }
  }

  public List<ObjectiveResult> objectives() {
    return List.copyOf(results);
  }

  /** Checks the limits that the drill file sets. */
  private void checkObjectives(Objectives limits) {
    time(
        "recovery (rto)",
        recovery.total().map("%.0f ms"::formatted).orElse("never, before the heal"),
        recovery.total().orElse(Double.POSITIVE_INFINITY),
        limits.rto());
    if (run.survivor().isPresent()) {
      time(
          RPO,
          "%.0f ms, %d writes".formatted(data.rpoMillis(), data.missingAway()),
          data.rpoMillis(),
          limits.rpo());
      none("writes for every region missing elsewhere", data.missingAwayEveryRegion());
    }
    OperationStats during = run.during(run.localRegion());
    errorRate("failed requests", during);
    percent(
        "answers that say they may lack something",
        during.degraded(),
        during.answered(),
        limits.stalePercent());
    long recovered = times.fault() + (long) (recovery.total().orElse(0.0) * 1e6);
    double p99 = run.stats(run.localRegion(), recovered, times.heal()).p99Millis();
    time("p99 after the recovery", "%.0f ms".formatted(p99), p99, limits.p99());
    run.regions()
        .forEach((number, name) -> {
          if (number != run.localRegion()) {
            errorRate("failed requests in " + name, run.during(number));
          }
        });
  }

  /** Checks what must hold in every drill. */
  private void checkInvariants() {
    none("acknowledged writes missing in the end", data.missing());
    none("deleted messages that are there again", data.resurrected());
    none("repeated requests with a second effect", data.duplicated());
    none("pages out of order", data.reordered());
    none("stale answers that do not say so", data.stale());
    none("invariants violated, all told", data.violated());
    none("channels that could not be read in the end", data.unswept());
    errorRate("failed requests after the heal", run.after(run.localRegion()));
    results.add(
        ObjectiveResult.withinMillis(
            "the slowest request ends by its deadline", run.slowestMillis(), MAX_CALL_MILLIS));
    var usage = run.usage().getOrDefault(DrillRecording.DURING, NodeRequestCounts.NONE);
    behaviour(
        "requests sent again or beside",
        "%d of %d, %d beyond a node's budget"
            .formatted(usage.repeated(), usage.requests(), usage.beyond()),
        "0 beyond %.0f %% plus credit".formatted(100 * NodeRequestCounts.EARNED),
        usage.beyond() == 0);
    // Nodes that lose their database must open their circuit breakers and close them again.
    if (losesDatabase()) {
      transition("a breaker opened", "open");
      transition("a breaker closed again", "closed");
    }
  }

  private boolean losesDatabase() {
    return spec.mode() == FaultMode.DATABASE_ONLY
        || spec.scope().part() == FaultScope.Part.ZONE
        || (spec.mode() == FaultMode.PAUSE && spec.scope().part() == FaultScope.Part.DATABASE);
  }

  private void checkCql(CqlFindings cql) {
    none("CQL invariants violated", cql.verdict().violated());
    behaviour("CQL rows could be read in the end", cql.swept() ? "yes" : "no", "yes", cql.swept());
    if (cql.stuck()) {
      behaviour("CQL traffic came home", "no", "yes", false);
    }
    if (spec.isBlip()) {
      none("CQL reads that left the region", cql.readsDuringFault().away());
    }
    // A silent database keeps its callers until failover.region-delay has passed.
    boolean answersSoon = spec.mode() != FaultMode.PAUSE || spec.isBlip();
    // Other faults take the driver's endpoints away, or pass the database's errors on to it.
    if (spec.mode() == FaultMode.PRACTICE || (cql.failsOver() && losesDatabase() && answersSoon)) {
      CallerStats reads = cql.readsDuringFault();
      percent(
          "failed CQL reads",
          reads.failed(),
          reads.failed() + reads.answered(),
          spec.objectives().errorPercent());
    }
  }

  private void time(String what, String measured, double millis, Duration max) {
    String bound = "<= " + max.toMillis() + " ms";
    results.add(new ObjectiveResult(what, measured, bound, millis <= max.toMillis(), Kind.SPEED));
  }

  private void behaviour(String what, String measured, String bound, boolean met) {
    results.add(new ObjectiveResult(what, measured, bound, met, Kind.BEHAVIOUR));
  }

  /**
   * Requires that a node's circuit breaker for its local database entered this state. Ignores the
   * breakers that guard remote regions, because those open too.
   */
  private void transition(String what, String state) {
    long count =
        run.transitions().stream()
            .filter(each ->
                each.local() && TimelineEvent.leadsTo(each.region() + ": " + each.what(), state))
            .count();
    behaviour(what, count + " times", ">= 1", count > 0);
  }

  private void none(String what, long count) {
    behaviour(what, Long.toString(count), "0", count == 0);
  }

  private void errorRate(String what, OperationStats stats) {
    percent(what, stats.failed(), stats.operations(), spec.objectives().errorPercent());
  }

  private void percent(String what, long some, long all, double max) {
    double fraction = all == 0 ? 0 : 100.0 * some / all;
    String measured = "%.2f %% (%d of %d)".formatted(fraction, some, all);
    behaviour(what, measured, "<= " + max + " %", fraction <= max);
  }

  /** Assembles the report. */
  public DrillReport report(Provenance provenance) {
    List<String> reasons = new ArrayList<>();
    DrillOutcome outcome = outcome(reasons);
    OptionalLong back =
        new ReturnDetector(run.history(), run.localRegion()).at(times.healed(), times.end());
    return new DrillReport(
        spec.name(),
        spec.about(),
        spec.mode().word(),
        spec.scope().toString(),
        outcome,
        reasons,
        List.of(times.seconds(times.heal()), times.seconds(times.healed())),
        objectives(),
        recovery,
        back.isEmpty() ? Optional.empty() : Optional.of((back.getAsLong() - times.healed()) / 1e6),
        data,
        callers(),
        run.usage(),
        run.evidence(),
        run.transitionsTo("open").count(),
        run.transitionsTo("closed").count(),
        run.events(),
        OperationTimeline.of(run.history(), times.fault()).seconds().stream()
            .map(this::plotted)
            .toList(),
        violations(),
        run.callerFailures(),
        run.cql(),
        provenance,
        Optional.empty());
  }

  private List<String> violations() {
    return Stream.concat(
            run.verdict().violations().stream()
                .filter(each -> each.invariant() != Invariant.ONE_OUTCOME)
                .limit(MAX_LISTED_VIOLATIONS)
                .map(Object::toString),
            run.cql().stream()
                .flatMap(cql -> cql.verdict().breaches().stream())
                .map(each -> each.invariant() + " " + each.description()))
        .toList();
  }

  private DrillOutcome outcome(List<String> reasons) {
    if (run.aborted().isPresent()) {
      reasons.add(run.aborted().get());
      return DrillOutcome.ABORTED;
    }
    reasons.addAll(run.inconclusive());
    if (!run.evidence().isEmpty()) {
      run.cql().map(CqlFindings::inconclusive).ifPresent(reasons::addAll);
      if (spec.measuresRpo() && run.survivor().isEmpty()) {
        reasons.add("the rpo is unknown: no surviving region was read during the outage");
      }
    }
    // Wrong data counts even if the drill is otherwise inconclusive.
    if (run.violated() > 0
        || run.cql().filter(cql -> cql.verdict().violated() > 0).isPresent()
        || run.missingAfter().values().stream().anyMatch(count -> count > 0)) {
      reasons.add("writes are missing, or answers violated a guarantee");
    } else if (results.isEmpty() || !reasons.isEmpty()) {
      return DrillOutcome.INCONCLUSIVE;
    }
    results.stream().filter(each -> !each.met()).forEach(each -> reasons.add(each.describeMiss()));
    return reasons.isEmpty() ? DrillOutcome.PASS : DrillOutcome.DEVIATED;
  }

  private List<CallerStats> callers() {
    List<CallerStats> callers = new ArrayList<>();
    run.regions()
        .forEach((number, name) -> {
          callers.add(CallerStats.of(name, DrillRecording.BEFORE, run.before(number)));
          callers.add(CallerStats.of(name, DrillRecording.DURING, run.during(number)));
          callers.add(CallerStats.of(name, DrillRecording.AFTER, run.after(number)));
        });
    return callers;
  }

  private PerSecondStats plotted(OperationTimeline.Second second) {
    OperationStats stats = second.stretch();
    return new PerSecondStats(
        second.second(),
        run.regions().getOrDefault(second.localRegion(), "?"),
        stats.answered(),
        stats.failed(),
        stats.away(),
        stats.degraded(),
        stats.p50Millis(),
        stats.p99Millis());
  }
}

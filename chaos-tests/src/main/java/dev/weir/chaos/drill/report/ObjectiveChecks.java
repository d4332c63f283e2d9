package dev.weir.chaos.drill.report;

import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.FaultMode;
import dev.weir.chaos.drill.spec.FaultScope.Part;
import dev.weir.chaos.failover.ObjectiveResult;
import dev.weir.chaos.failover.ObjectiveResult.Kind;
import dev.weir.chaos.history.OperationStats;
import java.util.ArrayList;
import java.util.List;

/** Checks a recording against the drill's objectives. */
final class ObjectiveChecks {

  private static final double PERCENT = 100;

  /** The request deadline plus 250 ms for a busy process to complete the call. */
  private static final double MOST_MILLIS = 3_250;

  private final DrillSpec spec;
  private final DrillRecording recording;
  private final RecoveryTimes recovery;
  private final DataFindings data;
  private final List<ObjectiveResult> objectives = new ArrayList<>();

  ObjectiveChecks(
      DrillSpec spec, DrillRecording recording, RecoveryTimes recovery, DataFindings data) {
    this.spec = spec;
    this.recording = recording;
    this.recovery = recovery;
    this.data = data;
  }

  /**
   * Returns the results of all checks.
   *
   * @param recovered the affected region's requests from the recovery until the heal
   */
  List<ObjectiveResult> judged(OperationStats recovered) {
    objectives(recovered);
    none("acknowledged writes missing in the end", data.missing());
    none("deleted messages that are there again", data.resurrected());
    none("repeated requests with a second effect", data.duplicated());
    none("pages out of order", data.reordered());
    none("stale answers that do not say so", data.stale());
    none("invariants violated, all told", data.violated());
    none("channels that could not be read in the end", data.unswept());
    returned();
    slowest();
    budget();
    breakers();
    return objectives;
  }

  private void objectives(OperationStats recovered) {
    double rto = spec.objectives().rto().toMillis();
    objectives.add(
        new ObjectiveResult(
            "recovery (rto)",
            recovery.total().map("%.0f ms"::formatted).orElse("never, before the heal"),
            "<= %.0f ms".formatted(rto),
            recovery.total().filter(millis -> millis <= rto).isPresent(),
            Kind.SPEED));
    if (recording.lossesAway().isPresent()) {
      double rpo = spec.objectives().rpo().toMillis();
      objectives.add(
          new ObjectiveResult(
              "age of what is missing elsewhere while it is away (rpo)",
              "%.0f ms, %d writes".formatted(data.rpoMillis(), data.missingAway()),
              "<= %.0f ms".formatted(rpo),
              data.rpoMillis() <= rpo,
              Kind.SPEED));
      none("writes for every region missing elsewhere", data.missingAwayEveryRegion());
    }
    OperationStats during = during(recording.home());
    percent(
        "failed requests", during.failed(), during.operations(), spec.objectives().errorPercent());
    percent(
        "answers that say they may lack something",
        during.degraded(),
        during.answered(),
        spec.objectives().stalePercent());
    double p99 = spec.objectives().p99().toMillis();
    objectives.add(
        new ObjectiveResult(
            "p99 after the recovery",
            "%.0f ms".formatted(recovered.p99Millis()),
            "<= %.0f ms".formatted(p99),
            recovered.p99Millis() <= p99 || recovered.operations() == 0,
            Kind.SPEED));
    recording
        .regions()
        .forEach((number, name) -> {
          if (number != recording.home()) {
            OperationStats other = during(number);
            percent(
                "failed requests in " + name,
                other.failed(),
                other.operations(),
                spec.objectives().errorPercent());
          }
        });
  }

  private OperationStats during(int home) {
    return OperationStats.of(
        recording.history(),
        recording.moments().fault(),
        recording.moments().heal(),
        each -> each.terms().home() == home && OperationStats.needsOneRegion(each));
  }

  private void returned() {
    OperationStats after =
        OperationStats.of(
            recording.history(),
            recording.moments().heal(),
            recording.moments().end(),
            each -> each.terms().home() == recording.home() && OperationStats.needsOneRegion(each));
    percent(
        "failed requests after the heal",
        after.failed(),
        after.operations(),
        spec.objectives().errorPercent());
  }

  /** No request may outlast its deadline. */
  private void slowest() {
    OperationStats all =
        OperationStats.of(
            recording.history(),
            recording.moments().baseline(),
            recording.moments().end(),
            _ -> true);
    objectives.add(
        new ObjectiveResult(
            "the slowest request ends by its deadline",
            "%.0f ms".formatted(all.slowestMillis()),
            "<= %.0f ms".formatted(MOST_MILLIS),
            all.slowestMillis() <= MOST_MILLIS,
            Kind.SPEED));
  }

  private void budget() {
    NodeRequestCounts usage =
        recording.usage().getOrDefault(DrillRecording.DURING, NodeRequestCounts.NONE);
    objectives.add(
        new ObjectiveResult(
            "requests sent again or beside",
            "%d of %d, %d beyond a node's budget"
                .formatted(usage.repeated(), usage.requests(), usage.beyond()),
            "0 beyond: %.0f %% and what it has on credit"
                .formatted(PERCENT * NodeRequestCounts.EARNED),
            usage.beyond() == 0,
            Kind.BEHAVIOUR));
  }

  /** Nodes that lose their database must open their circuit breakers and close them again. */
  private void breakers() {
    boolean asks =
        spec.mode() == FaultMode.DATABASE_ONLY
            || (spec.mode() == FaultMode.PAUSE && spec.scope().part() == Part.DATABASE);
    if (asks) {
      moved("a breaker opened", "open");
      moved("a breaker closed again", "closed");
    }
  }

  private void moved(String what, String state) {
    long count =
        recording.events().stream()
            .filter(event -> event.seconds() >= 0 && event.isMoveTo(state))
            .count();
    objectives.add(new ObjectiveResult(what, count + " times", ">= 1", count > 0, Kind.BEHAVIOUR));
  }

  private void none(String what, long count) {
    objectives.add(
        new ObjectiveResult(what, Long.toString(count), "0", count == 0, Kind.BEHAVIOUR));
  }

  private void percent(String what, long some, long all, double most) {
    double share = all == 0 ? 0 : PERCENT * some / all;
    objectives.add(
        new ObjectiveResult(
            what,
            "%.2f %% (%d of %d)".formatted(share, some, all),
            "<= %s %%".formatted(most),
            share <= most,
            Kind.BEHAVIOUR));
  }
}

package dev.weir.chaos.drill.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The changes since the previous report in the same directory.
 *
 * @param started start time of the previous drill
 * @param sameConfig whether it had the same configuration
 */
public record ReportDiff(
    String started, DrillOutcome outcome, boolean sameConfig, List<Change> changes) {

  /** One measurement in both reports. */
  public record Change(String what, double before, double now) {}

  public ReportDiff {
    changes = List.copyOf(changes);
  }

  static ReportDiff between(DrillReport last, DrillReport now) {
    List<Change> changes = new ArrayList<>();
    Map<String, Double> before = figures(last);
    figures(now)
        .forEach((what, value) ->
            Optional.ofNullable(before.get(what))
                .ifPresent(then -> changes.add(new Change(what, then, value))));
    return new ReportDiff(
        last.provenance().started(),
        last.outcome(),
        last.provenance().configHash().equals(now.provenance().configHash()),
        changes);
  }

  private static Map<String, Double> figures(DrillReport report) {
    Map<String, Double> figures = new LinkedHashMap<>();
    report.recovery().total().ifPresent(millis -> figures.put("recovery, ms", millis));
    report.recovery().detection().ifPresent(millis -> figures.put("detection, ms", millis));
    report
        .callers()
        .forEach(each -> {
          String where = " in %s, %s".formatted(each.region(), each.part());
          figures.put("p99, ms," + where, each.p99Millis());
          figures.put("failed" + where, (double) each.failed());
        });
    report.returnMillis().ifPresent(millis -> figures.put("return, ms", millis));
    if (report.bars().stream().anyMatch(each -> each.what().equals(DrillEvaluator.RPO))) {
      figures.put("missing while away", (double) report.data().missingAway());
    }
    return figures;
  }
}

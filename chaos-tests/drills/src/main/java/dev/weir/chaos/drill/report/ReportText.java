package dev.weir.chaos.drill.report;

import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.TextTable;
import java.util.List;
import java.util.Map;

/** Prints a report to the terminal. */
public final class ReportText {

  private static final double PERCENT = 100;

  private ReportText() {}

  /** Prints text, or one JSON value. */
  public static void print(Output output, DrillReport report) {
    if (output.isJson()) {
      output.json(ReportFiles.document(report));
      return;
    }
    output.line("");
    output.line("%s: %s".formatted(report.drill(), report.outcome()));
    report.reasons().forEach(reason -> output.line("  " + reason));
    output.line("");
    TextTable bars = TextTable.of("OBJECTIVE", "MEASURED", "BOUND", "");
    for (ObjectiveResult objective : report.bars()) {
      bars.row(
          objective.what(),
          objective.measured(),
          objective.bound(),
          objective.met() ? "met" : "MISSED");
    }
    bars.print(output);
    output.line("");
    facts(report).forEach(line -> output.line(line));
    report.cql().ifPresent(cql -> output.line("CQL       " + cql.verdict().summary()));
    output.line("");
    callers(report).print(output);
    output.line("");
    TextTable usage = TextTable.of("DATABASE", "READS", "QUERIES", "PER READ", "COALESCED");
    report
        .usage()
        .forEach((part, each) ->
            usage.row(
                part,
                each.asked(),
                each.databaseReads(),
                "%.2f".formatted(each.amplification()),
                "%.0f %%".formatted(PERCENT * each.coalesced())));
    usage.print(output);
    report.difference().ifPresent(difference -> print(output, difference));
    output.line("");
    output.line("repeat with: " + report.provenance().command());
  }

  private static List<String> facts(DrillReport report) {
    RecoveryTimes recovery = report.recovery();
    DataFindings data = report.data();
    String channels =
        recovery.channels().entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .map(entry -> "%s %.0f ms".formatted(entry.getKey(), entry.getValue()))
            .toList()
            .toString();
    return List.of(
        "recovery  %s: detection %s, rerouting %s; by channel %s"
            .formatted(
                millis(recovery.total()),
                millis(recovery.detection()),
                millis(recovery.rerouting()),
                channels),
        "return    %s after the heal".formatted(millis(report.returnMillis())),
        "data      %d writes acknowledged, %d missing; %d unknown, %d of them applied"
            .formatted(data.acknowledged(), data.missing(), data.unknown(), data.unknownApplied()),
        "answers   %d marked degraded, %d stale and not marked; %d of %d checks violated"
            .formatted(data.declared(), data.stale(), data.violated(), data.judged()),
        "breakers  opened %d times, closed %d times"
            .formatted(report.openings(), report.closings()));
  }

  private static String millis(java.util.Optional<Double> value) {
    return value.map("%.0f ms"::formatted).orElse("-");
  }

  private static TextTable callers(DrillReport report) {
    TextTable table =
        TextTable.of(
            "CALLERS OF", "", "ANSWERED", "FAILED", "REMOTE", "P50 MS", "P99 MS", "MAX MS");
    addRows(table, "", report.callers());
    report
        .cql()
        .ifPresent(
            cql -> cql.callers().forEach((job, phases) -> addRows(table, ", CQL " + job, phases)));
    return table;
  }

  private static void addRows(TextTable table, String suffix, List<CallerStats> callers) {
    for (CallerStats each : callers) {
      table.row(
          each.region() + suffix,
          each.part(),
          each.answered(),
          each.failed() + (each.failures().isEmpty() ? "" : " " + each.failures()),
          each.away(),
          "%.1f".formatted(each.p50Millis()),
          "%.1f".formatted(each.p99Millis()),
          "%.0f".formatted(each.slowestMillis()));
    }
  }

  private static void print(Output output, ReportDiff difference) {
    output.line("");
    output.line(
        "compared with the previous run, %s, %s%s"
            .formatted(
                difference.started(),
                difference.outcome(),
                difference.sameConfig() ? "" : ", with a different configuration"));
    TextTable table = TextTable.of("MEASUREMENT", "BEFORE", "NOW");
    difference
        .changes()
        .forEach(each ->
            table.row(each.what(), "%.1f".formatted(each.before()), "%.1f".formatted(each.now())));
    table.print(output);
  }
}

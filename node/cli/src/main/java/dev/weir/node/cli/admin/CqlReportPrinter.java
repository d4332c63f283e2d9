package dev.weir.node.cli.admin;

import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.TextTable;
import dev.weir.node.cli.command.WatchOption;
import dev.weir.node.foundation.text.Durations;
import dev.weir.node.proxy.statements.Statement;
import dev.weir.node.server.admin.CqlView;
import dev.weir.node.server.admin.CqlView.Caller;
import dev.weir.node.server.admin.CqlView.Partition;
import dev.weir.node.server.admin.ThrottledView;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Prints the result of {@code weir cql report}: the queries that coalescing saves, and the hottest
 * and the throttled partitions.
 *
 * @param limit the number of partitions
 */
record CqlReportPrinter(CqlSummary summary, int limit) implements WatchOption.Snapshot {

  private static final int MAX_CALLERS = 3;

  /** Longer keys and names are cut, because one of them would widen every row. */
  private static final int MAX_CODE_POINTS = 60;

  @Override
  public int show(Output output) {
    if (output.isJson()) {
      output.json(json());
    } else {
      if (!summary.modes().isEmpty()) {
        printNodes(output);
        printPartitions(output);
        printThrottled(output);
        printTotals(output);
      }
      summary.explanation().forEach(line -> output.line(output.style().bold(line)));
    }
    output.flush();
    summary
        .missing()
        .forEach((node, problem) ->
            output.note("the reads of %s are missing: %s".formatted(node, problem)));
    return summary.missing().isEmpty() && !summary.modes().isEmpty()
        ? ExitStatus.OK
        : ExitStatus.FAILED;
  }

  private void printNodes(Output output) {
    TextTable table = TextTable.of("NODE", "ENDPOINT", "SHARE", "UPTIME", "READS", savedTitle());
    for (CqlView node : summary.nodes()) {
      if (node.address().isEmpty()) {
        table.row(node.node(), "none");
      } else {
        table.row(
            node.node(),
            node.address().get(),
            node.share(),
            Durations.format(Duration.ofSeconds(node.seconds())),
            count(node.reads()),
            node.share().equals(CqlView.OFF) && node.joined() == 0
                ? "-"
                : part(node.joined(), node.reads()));
      }
    }
    summary.missing().keySet().forEach(node -> table.row(node, "unknown"));
    table.print(output);
    output.line("");
  }

  void printPartitions(Output output) {
    List<Partition> hottest = summary.hottest(limit);
    if (hottest.isEmpty()) {
      return;
    }
    TextTable table = TextTable.of("TABLE", "PARTITION", "READS", savedTitle(), "CALLERS");
    for (Partition each : hottest) {
      table.row(
          Statement.quoted(each.table()),
          cut(each.key()),
          count(each.reads()),
          part(each.joined(), each.reads()),
          callers(each.callers()));
    }
    table.print(output);
    output.line("");
  }

  void printThrottled(Output output) {
    if (!held().isEmpty()) {
      ThrottledTable.print(output, held(), Map.of(), List.of());
      output.line("");
    }
  }

  private List<ThrottledView> held() {
    return summary.held().stream().limit(limit).toList();
  }

  private String savedTitle() {
    return summary.isEstimated() ? "WOULD SAVE" : "SAVED";
  }

  void printTotals(Output output) {
    long measured = summary.measuredReads();
    output.line("reads           " + count(summary.reads()));
    if (measured > 0) {
      if (measured < summary.reads()) {
        output.line(
            "measured        " + count(measured) + "; the others reached nodes with cql.share off");
      }
      output.line("coalescable     " + part(summary.shareable(), measured));
      if (summary.modes().contains(CqlView.ON) || summary.joined() > summary.wouldSave()) {
        output.line("saved           " + part(summary.joined() - summary.wouldSave(), measured));
      }
      if (summary.modes().contains(CqlView.MEASURE)) {
        output.line(
            "would save      "
                + part(summary.wouldSave(), measured)
                + (summary.modes().size() > 1 ? ", estimated by the nodes that measure" : ""));
      }
    }
    output.line("");
    if (!summary.ruleEffects().isEmpty()) {
      summary.ruleEffects().forEach(output::line);
      output.line("");
    }
  }

  static String callers(List<Caller> callers) {
    int more = callers.size() - MAX_CALLERS;
    return callers.stream()
        .limit(MAX_CALLERS)
        .map(caller -> "%s (%s)".formatted(cut(caller.name()), count(caller.reads())))
        .collect(Collectors.joining(", ", "", more > 0 ? " and %d more".formatted(more) : ""));
  }

  /** Keeps both ends, because a key can be a statement that ends with its values. */
  static String cut(String text) {
    int head = MAX_CODE_POINTS / 3;
    int tail = MAX_CODE_POINTS - head - 1;
    return text.codePointCount(0, text.length()) <= MAX_CODE_POINTS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, head))
            + "…"
            + text.substring(text.offsetByCodePoints(text.length(), -tail));
  }

  private static String count(long count) {
    return "%,d".formatted(count);
  }

  private static String part(long part, long whole) {
    return "%,d (%.1f %%)".formatted(part, CqlSummary.percent(part, whole));
  }

  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("verdict", summary.verdict().name().toLowerCase(Locale.ROOT));
    json.put("explanation", String.join(" ", summary.explanation()));
    json.put("reads", summary.reads());
    json.put("measured_reads", summary.measuredReads());
    json.put("shareable", summary.shareable());
    json.put("joined", summary.joined());
    json.put("joined_percent", summary.joinedPercent());
    json.put("queries_spared", summary.saved());
    json.put("would_spare", summary.wouldSave());
    json.put("by_rules", summary.byRules());
    json.put("partitions", summary.hottest(limit));
    json.put("held", held().stream().map(ThrottledTable::json).toList());
    json.put("nodes", summary.nodes().stream().map(CqlReportPrinter::json).toList());
    json.put("missing", summary.missing().keySet());
    return json;
  }

  private static Map<String, Object> json(CqlView node) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("node", node.node());
    json.put("address", node.address());
    json.put("share", node.share());
    json.put("seconds", node.seconds());
    json.put("reads", node.reads());
    json.put("shareable", node.shareable());
    json.put("joined", node.joined());
    return json;
  }
}

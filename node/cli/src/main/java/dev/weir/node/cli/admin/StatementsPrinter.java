package dev.weir.node.cli.admin;

import dev.weir.node.cli.admin.RegionAdminClient.Reply;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.TextTable;
import dev.weir.node.cli.command.WatchOption;
import dev.weir.node.foundation.metrics.LatencyHistogram;
import dev.weir.node.foundation.text.Durations;
import dev.weir.node.proxy.statistics.StatementCounts;
import dev.weir.node.proxy.statistics.StatementUsage;
import dev.weir.node.server.admin.AdminJson;
import dev.weir.node.server.admin.CqlView;
import dev.weir.node.server.admin.ThrottledView;
import dev.weir.node.server.operations.rules.StatementsView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Prints the result of {@code weir cql statements}. */
final class StatementsPrinter implements WatchOption.Snapshot {

  /** The counts of one statement, or of all unlisted ones, at several nodes. */
  private record Sum(String id, List<StatementCounts> parts) {

    long of(ToLongFunction<StatementCounts> count) {
      return parts.stream().mapToLong(count).sum();
    }

    long databaseMicros() {
      return of(StatementCounts::databaseNanos) / 1_000;
    }

    StatementUsage usage() {
      return parts.stream()
          .map(StatementCounts::usage)
          .reduce(StatementUsage.NONE, StatementUsage::plus);
    }

    /** A running call has no database time yet, so its age counts. */
    long weight() {
      return databaseMicros() + usage().runningMillis() * 1_000;
    }

    long calls() {
      return of(StatementCounts::calls);
    }

    long micros(int percentile) {
      return parts.stream()
          .map(StatementCounts::latency)
          .reduce(LatencyHistogram.EMPTY, LatencyHistogram::plus)
          .percentileMicros(percentile);
    }

    String text() {
      return parts.stream()
          .map(StatementCounts::text)
          .max(Comparator.comparingInt(String::length))
          .orElse("");
    }

    List<String> all(Function<StatementCounts, List<String>> names) {
      return parts.stream().map(names).flatMap(List::stream).distinct().sorted().toList();
    }

    /** The nodes' reasons can differ, for example if one lacks the schema. */
    String singly() {
      return String.join(
          "; ", all(part -> part.singly().isEmpty() ? List.of() : List.of(part.singly())));
    }

    long maxAgeMillis() {
      return parts.stream().mapToLong(StatementCounts::maxAgeMillis).max().orElse(0);
    }

    List<Caller> callers() {
      Map<String, Long> calls = new TreeMap<>();
      parts.forEach(
          part -> part.callers().forEach((name, count) -> calls.merge(name, count, Long::sum)));
      return calls.entrySet().stream()
          .map(each -> new Caller(each.getKey(), each.getValue()))
          .sorted(Comparator.comparingLong(Caller::calls).reversed())
          .toList();
    }

    String share(ToLongFunction<StatementCounts> count) {
      return (int) CqlSummary.percent(of(count), calls()) + " %";
    }
  }

  private record Caller(String name, long calls) {}

  private final List<StatementsView> endpoints;
  private final Map<String, String> missing;
  private final Sum total;
  private final List<Sum> listed;
  private final Sum others;
  private final List<ThrottledView> held;
  private final boolean totals;

  StatementsPrinter(
      Map<String, Reply<StatementsView>> replies,
      List<ThrottledView> held,
      int limit,
      boolean totals) {
    this.held = held;
    this.totals = totals;
    endpoints = Reply.answers(replies).stream().filter(StatementsView::endpoint).toList();
    missing = Reply.problems(replies);
    total = new Sum("", endpoints.stream().flatMap(node -> node.statements().stream()).toList());
    listed =
        total.parts().stream()
            .filter(each -> !each.id().isEmpty())
            .collect(Collectors.groupingBy(StatementCounts::id))
            .entrySet()
            .stream()
            .map(each -> new Sum(each.getKey(), each.getValue()))
            .sorted(
                Comparator.comparingLong(Sum::weight)
                    .thenComparingLong(Sum::calls)
                    .reversed()
                    .thenComparing(Sum::id))
            .limit(limit)
            .toList();
    Set<String> ids = listed.stream().map(Sum::id).collect(Collectors.toSet());
    others =
        new Sum("others", total.parts().stream().filter(each -> !ids.contains(each.id())).toList());
  }

  @Override
  public int show(Output output) {
    if (output.isJson()) {
      output.json(json());
    } else if (endpoints.isEmpty()) {
      output.line(
          missing.isEmpty()
              ? "No node of this region has a CQL endpoint. Set cql.listen."
              : "No node with a CQL endpoint answered.");
    } else {
      output.line(
          "%,d calls %s, at %d %s"
              .formatted(
                  total.calls(),
                  period(),
                  endpoints.size(),
                  endpoints.size() == 1 ? "endpoint" : "endpoints"));
      if (!total.parts().isEmpty()) {
        output.line("");
        table().print(output);
      }
    }
    output.flush();
    missing.forEach((node, problem) ->
        output.note("the statements of %s are missing: %s".formatted(node, problem)));
    return missing.isEmpty() && !endpoints.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
  }

  private String period() {
    if (!totals) {
      return "in the last %d s".formatted(seconds());
    }
    long longest = endpoints.stream().mapToLong(StatementsView::millis).max().orElse(0);
    return "since the start %s ago"
        .formatted(Durations.format(Duration.ofSeconds(longest / 1_000)));
  }

  private static String uses(StatementUsage usage) {
    return "first %s, last %s"
        .formatted(
            Instant.ofEpochSecond(usage.firstMillis() / 1_000),
            Instant.ofEpochSecond(usage.lastMillis() / 1_000));
  }

  private long seconds() {
    return Math.round(
        endpoints.stream().mapToLong(StatementsView::millis).average().orElse(0) / 1_000);
  }

  private TextTable table() {
    TextTable table =
        TextTable.of(
            "ID",
            "DB TIME",
            "CALLS",
            "P50",
            "P99",
            "ERRORS",
            "ROWS",
            "BYTES",
            "COALESCED",
            "TOMBSTONES");
    for (Sum each : listed) {
      var callers =
          each.callers().stream()
              .map(caller -> new CqlView.Caller(caller.name(), caller.calls()))
              .toList();
      row(table, each)
          .detail(
              each.text().isEmpty()
                  ? "(no text until the database parses the statement)"
                  : each.text())
          .detail(callers.isEmpty() ? "" : "from " + CqlReportPrinter.callers(callers))
          .detail(each.singly().isEmpty() ? "" : "goes singly: " + each.singly())
          .detail(yields(each))
          .detail(totals ? uses(each.usage()) : "")
          .detail(notes(each));
    }
    return others.parts().isEmpty() ? table : row(table, others).detail(notes(others));
  }

  /** Says why the statement yields to others at present; empty if it does not. */
  private String yields(Sum sum) {
    return held.stream()
        .filter(each -> each.cql() && each.lasts() && each.key().equals(sum.id()))
        .flatMap(each ->
            each
                .whyItYields()
                .map((each.measured() ? "would yield: " : "yields: ")::concat)
                .stream())
        .findFirst()
        .orElse("");
  }

  private TextTable row(TextTable table, Sum sum) {
    boolean estimated =
        sum.of(StatementCounts::coalesced) == 0 && sum.of(StatementCounts::wouldCoalesce) > 0;
    return table.row(
        sum.id(),
        "%-6s %3d %%".formatted(time(sum.databaseMicros()), Math.round(timePercent(sum))),
        count(sum.calls()),
        time(sum.micros(50)),
        time(sum.micros(99)),
        count(sum.of(StatementCounts::errors)),
        count(sum.of(StatementCounts::rows)),
        count(sum.of(StatementCounts::bytes)),
        estimated
            ? "would " + sum.share(StatementCounts::wouldCoalesce)
            : sum.share(StatementCounts::coalesced),
        count(sum.of(StatementCounts::tombstoneWarnings)));
  }

  private double timePercent(Sum sum) {
    return CqlSummary.percent(sum.databaseMicros(), total.databaseMicros());
  }

  private static String notes(Sum sum) {
    List<String> notes = new ArrayList<>();
    StatementUsage usage = sum.usage();
    if (usage.running() > 0) {
      notes.add(
          "%,d RUNNING, the oldest for %s"
              .formatted(usage.running(), time(usage.runningMillis() * 1_000)));
    }
    if (usage.refused() > 0) {
      notes.add("%,d refused".formatted(usage.refused()));
    }
    List<String> rules = sum.all(StatementCounts::rules);
    if (!rules.isEmpty()) {
      notes.add((rules.size() == 1 ? "rule " : "rules ") + String.join(", ", rules));
    }
    if (sum.maxAgeMillis() > 0) {
      notes.add(
          "max-age %dms, %s reused"
              .formatted(sum.maxAgeMillis(), sum.share(StatementCounts::reused)));
    }
    if (sum.of(StatementCounts::coalesced) > 0
        && 100 * sum.of(StatementCounts::wouldCoalesce) >= sum.calls()) {
      notes.add("another %s would coalesce".formatted(sum.share(StatementCounts::wouldCoalesce)));
    }
    return String.join("; ", notes);
  }

  private static String time(long micros) {
    return micros < 999_500 ? figure(micros / 1e3) + " ms" : figure(micros / 1e6) + " s";
  }

  /** At most five characters. */
  private static String count(long count) {
    if (count < 10_000) {
      return "%,d".formatted(count);
    }
    int thousands = (int) Math.log10((double) count) / 3;
    return figure(count / Math.pow(1_000, thousands)) + "kMGTPE".charAt(thousands - 1);
  }

  private static String figure(double value) {
    return value < 9.95 ? "%.1f".formatted(value) : Long.toString(Math.round(value));
  }

  private Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seconds", seconds());
    json.put("statements", listed.stream().map(this::json).toList());
    json.put("others", counts(others));
    json.put("nodes", endpoints.stream().map(StatementsView::node).toList());
    json.put("missing", missing.keySet());
    return json;
  }

  private Map<String, Object> json(Sum sum) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", sum.id());
    json.put("text", sum.text());
    json.put("tables", sum.all(StatementCounts::tables));
    json.putAll(counts(sum));
    json.put("callers", sum.callers());
    json.put("singly", sum.singly());
    json.put("yields", yields(sum));
    return json;
  }

  private Map<String, Object> counts(Sum sum) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("database_us", sum.databaseMicros());
    json.put("database_percent", timePercent(sum));
    json.put("calls", sum.calls());
    json.put("queries", sum.of(StatementCounts::queries));
    json.put("p50_us", sum.micros(50));
    json.put("p99_us", sum.micros(99));
    json.put("errors", sum.of(StatementCounts::errors));
    json.put("rows", sum.of(StatementCounts::rows));
    json.put("bytes", sum.of(StatementCounts::bytes));
    json.put("coalesced", sum.of(StatementCounts::coalesced));
    json.put("would_coalesce", sum.of(StatementCounts::wouldCoalesce));
    json.put("reused", sum.of(StatementCounts::reused));
    json.put("tombstone_warnings", sum.of(StatementCounts::tombstoneWarnings));
    json.put("rules", sum.all(StatementCounts::rules));
    json.put("max_age_ms", sum.maxAgeMillis());
    json.put("usage", AdminJson.read(AdminJson.write(sum.usage()), Map.class));
    return json;
  }
}

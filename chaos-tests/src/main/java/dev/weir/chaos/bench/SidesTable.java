package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/** The throughput, latency and CPU time of each contender under each load. */
final class SidesTable {

  private static final List<String> COLUMNS =
      List.of(
          "load",
          "side",
          "per_second",
          "p50_millis",
          "p99_millis",
          "p999_millis",
          "client_cpu_micros",
          "node_cpu_micros",
          "database_cpu_micros");

  private final List<List<Object>> rows = new ArrayList<>();

  /** Adds a row for each contender, with the medians of its rounds. */
  void add(String label, Map<String, List<RoundResult>> results) {
    List<ToDoubleFunction<RoundResult>> columns =
        List.of(
            RoundResult::perSecond,
            percentile(50),
            percentile(99),
            percentile(99.9),
            each -> each.microsPerAnswer(each.cpu().clientNanos()),
            each -> each.microsPerAnswer(each.cpu().nodeNanos()),
            each -> each.microsPerAnswer(each.cpu().databaseNanos()));
    for (String contender : results.keySet()) {
      List<Object> row = new ArrayList<>(List.of(label, contender));
      columns.forEach(column -> row.add(MeasuredRatio.median(values(results, contender, column))));
      rows.add(row);
    }
  }

  ResultTable table() {
    return new ResultTable("sides", COLUMNS, rows);
  }

  static ToDoubleFunction<RoundResult> percentile(double percent) {
    return result -> result.latencies().millis(percent);
  }

  /** Extracts one value from each round of a contender. */
  static List<Double> values(
      Map<String, List<RoundResult>> results,
      String contender,
      ToDoubleFunction<RoundResult> value) {
    return Objects.requireNonNull(results.get(contender)).stream()
        .map(value::applyAsDouble)
        .toList();
  }
}

package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** A table of medians over all rounds, with one row per load and contender. */
final class MedianTable {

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

  void add(String load, Map<String, List<RoundResult>> sides) {
    sides.forEach((side, results) -> rows.add(row(load, side, results)));
  }

  private static List<Object> row(String load, String side, List<RoundResult> results) {
    return List.of(
        load,
        side,
        median(results, RoundResult::perSecond),
        median(results, each -> each.latencies().millis(50)),
        median(results, each -> each.latencies().millis(99)),
        median(results, each -> each.latencies().millis(99.9)),
        median(results, each -> each.microsPerAnswer(each.cpu().clientNanos())),
        median(results, each -> each.microsPerAnswer(each.cpu().nodeNanos())),
        median(results, each -> each.microsPerAnswer(each.cpu().databaseNanos())));
  }

  /** Extracts one value from each round. */
  static List<Double> each(List<RoundResult> results, ToDoubleFunction<RoundResult> figure) {
    return results.stream().mapToDouble(figure).boxed().toList();
  }

  private static double median(List<RoundResult> results, ToDoubleFunction<RoundResult> figure) {
    return MeasuredRatio.median(each(results, figure));
  }

  ResultTable figures() {
    return new ResultTable("sides", COLUMNS, rows);
  }
}

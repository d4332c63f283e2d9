package dev.weir.chaos.bench;

import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.chaos.load.LatencyHistogram;
import dev.weir.chaos.load.RoundResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Turns the rounds of a scenario into its report: a row for each load and side, and the ratios. A
 * side is one of the compared alternatives, such as Weir or the bare driver.
 */
final class ReportBuilder {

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
          "database_cpu_micros",
          "queries_per_answer",
          "carried");

  private final String scenario;
  private final List<List<Object>> sides = new ArrayList<>();
  private final List<MeasuredRatio> ratios = new ArrayList<>();
  private final List<String> withheld = new ArrayList<>();
  private final List<ResultTable> tables = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  ReportBuilder(String scenario) {
    this.scenario = scenario;
  }

  /** Adds a row for each side. Its figures are medians of the rounds, except for the queries. */
  Load add(String label, Map<String, List<RoundResult>> results) {
    results.forEach((side, rounds) -> {
      RoundResult total = RoundResult.total(rounds);
      sides.add(
          List.of(
              label,
              side,
              median(rounds, RoundResult::perSecond),
              median(rounds, each -> each.latencies().millis(50)),
              median(rounds, each -> each.latencies().millis(99)),
              median(rounds, each -> each.latencies().millis(99.9)),
              median(rounds, each -> each.microsPerAnswer(each.cpu().clientNanos())),
              median(rounds, ReportBuilder::nodeMicros),
              median(rounds, each -> each.microsPerAnswer(each.cpu().databaseNanos())),
              total.queriesPerAnswer(),
              total.isReached()));
    });
    return new Load(label, results);
  }

  void add(MeasuredRatio ratio) {
    ratios.add(ratio);
  }

  void add(ResultTable table) {
    tables.add(table);
  }

  void warn(List<String> more) {
    warnings.addAll(more);
  }

  BenchReport build() {
    List<ResultTable> all = new ArrayList<>(tables);
    all.addFirst(new ResultTable("sides", COLUMNS, sides));
    return new BenchReport(scenario, ratios, withheld, all, warnings, Map.of());
  }

  /** Returns the nodes' CPU time per answer. */
  static double nodeMicros(RoundResult round) {
    return round.microsPerAnswer(round.cpu().nodeNanos());
  }

  private static double median(List<RoundResult> rounds, ToDoubleFunction<RoundResult> value) {
    return MeasuredRatio.median(values(rounds, value));
  }

  private static List<Double> values(
      List<RoundResult> rounds, ToDoubleFunction<RoundResult> value) {
    return rounds.stream().map(value::applyAsDouble).toList();
  }

  /** The rounds of all sides under one load. */
  final class Load {

    private final String label;
    private final Map<String, List<RoundResult>> results;

    private Load(String label, Map<String, List<RoundResult>> results) {
      this.label = label;
      this.results = results;
    }

    boolean has(String side) {
      return results.containsKey(side);
    }

    /** Picks two sides by name, for ratios of the first to the second. */
    Pair divide(String dividend, String divisor) {
      return new Pair(label, dividend + " ÷ " + divisor, rounds(dividend), rounds(divisor));
    }

    /** Adds a value of one side that has a target of its own. */
    void evaluate(
        String id,
        String what,
        String side,
        ToDoubleFunction<RoundResult> value,
        Threshold target) {
      String meaning = "%s: %s, %s".formatted(label, what, side);
      add(new MeasuredRatio(id, meaning, values(rounds(side), value), target));
    }

    private List<RoundResult> rounds(String side) {
      return Objects.requireNonNull(results.get(side), side);
    }
  }

  /**
   * Two sides under one load. Their ratios are withheld unless both <i>carried</i> the load, that
   * is, reached 95 % of the offered rate.
   */
  final class Pair {

    private final String label;
    private final String sides;
    private final List<RoundResult> top;
    private final List<RoundResult> bottom;

    private Pair(String label, String sides, List<RoundResult> top, List<RoundResult> bottom) {
      this.label = label;
      this.sides = sides;
      this.top = top;
      this.bottom = bottom;
    }

    /** Adds the ratio of a value that each round has. */
    void evaluate(String id, String what, ToDoubleFunction<RoundResult> value, Threshold target) {
      addIfCarried(
          id,
          () ->
              MeasuredRatio.of(
                  id, meaning(what), values(top, value), values(bottom, value), target));
    }

    /** Adds the ratio of a latency percentile. */
    void evaluatePercentile(String id, int percent, Threshold target) {
      evaluatePercentile(id, "p" + percent, percent, RoundResult::latencies, target);
    }

    /** Leaves out the sender's delay, which both sides have and which pulls a ratio towards 1. */
    void evaluatePercentileFromSend(String id, int percent, Threshold target) {
      String what = "p%d from sending".formatted(percent);
      evaluatePercentile(id, what, percent, RoundResult::latenciesFromSend, target);
    }

    private void evaluatePercentile(
        String id,
        String what,
        int percent,
        Function<RoundResult, LatencyHistogram> latencies,
        Threshold target) {
      addIfCarried(
          id,
          () ->
              MeasuredRatio.ofPercentile(
                  id,
                  meaning(what),
                  top.stream().map(latencies).toList(),
                  bottom.stream().map(latencies).toList(),
                  percent,
                  target));
    }

    private String meaning(String what) {
      return "%s: %s, %s".formatted(label, what, sides);
    }

    private void addIfCarried(String id, Supplier<MeasuredRatio> ratio) {
      if (RoundResult.total(top).isReached() && RoundResult.total(bottom).isReached()) {
        add(ratio.get());
      } else {
        withheld.add(id);
      }
    }
  }
}

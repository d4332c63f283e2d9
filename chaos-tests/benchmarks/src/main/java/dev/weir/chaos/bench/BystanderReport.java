package dev.weir.chaos.bench;

import static dev.weir.chaos.bench.report.MeasuredRatio.medianMillis;

import dev.weir.chaos.bench.BystanderCase.Side;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.chaos.load.CrowdRound;
import dev.weir.chaos.load.LatencyHistogram;
import dev.weir.chaos.load.RoundResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * The figures and targets of {@link BystanderScenario}: the throughput of the crowd on a hot
 * partition, and the latency of the bystander, which reads other partitions. A side is a route to
 * the database, with or without Weir. A ratio is left out unless both its sides ran.
 */
final class BystanderReport {

  private static final double P99_OF_DIRECT = 0.05;
  private static final double P99_OF_REST = 5;
  private static final Threshold ONSET_OF_DIRECT = Threshold.atMost(0.2);
  private static final Threshold NEIGHBOURS_OF_DIRECT = Threshold.atMost(0.1);
  private static final Threshold TIER_OF_DIRECT = Threshold.atMost(0.2);
  private static final Threshold TIER_OF_ENDPOINT = Threshold.atMost(2);
  private static final Threshold JOB_OF_DIRECT = Threshold.atMost(0.3);

  /** What Weir may add to the delay that a load causes without it. */
  private static final Threshold P99_OF_FLOOR = Threshold.atMost(1.5);

  /**
   * Batches keep the database busy, so their bystander waits longer than beside a reading crowd.
   */
  private static final double BATCHES_OF_DIRECT = 0.5;

  private static final Threshold BATCHES_OF_SINGLY = Threshold.atMost(2);
  private static final Threshold INSERTS_THROUGHPUT = Threshold.atLeast(1.2);
  private static final Threshold COUNTER_THROUGHPUT = Threshold.atLeast(5);
  private static final Threshold CROWD_THROUGHPUT = Threshold.atLeast(0.8);
  private static final Threshold THROUGHPUT_ALONE = Threshold.atLeast(0.9);

  private final List<List<Object>> bystanders = new ArrayList<>();
  private final List<List<Object>> crowds = new ArrayList<>();
  private final List<MeasuredRatio> ratios = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private List<CrowdRound> atRest = List.of();
  private long bystanderFailures;

  private void add(BystanderCase load, Map<Side, List<CrowdRound>> results) {
    results.forEach((side, rounds) -> {
      List<CrowdRound> direct = results.getOrDefault(side.direct(), List.of());
      CrowdRound total = CrowdRound.total(rounds);
      addRows(load, side, rounds, total);
      if (!side.isProtected()) {
        return;
      }
      bystanderFailures += total.failures().size();
      if (load.isAlone() || load.isJob()) {
        ratios.add(
            MeasuredRatio.single(
                load + (side.isApart() ? "_apart" : side == Side.TIER ? "_tier" : "") + "_failures",
                load + ": failures, " + side,
                total.crowd().errors(),
                0));
      } else if (load != BystanderCase.REST
          && !load.hasBusyNeighbours()
          && !load.hasTier()
          && !direct.isEmpty()) {
        evaluateLatency(load, side, rounds, direct);
      }
    });
    if (load.hasThroughputTarget()) {
      evaluateThroughput(load, Side.ENDPOINT, Side.DIRECT, results);
      evaluateThroughput(load, Side.TIER, Side.DIRECT, results);
      evaluateThroughput(load, Side.ENDPOINT, Side.FEW, results);
      evaluateThroughput(load, Side.ENDPOINT, Side.OFF, results);
      evaluateThroughput(load, Side.ENDPOINT_APART, Side.DIRECT_APART, results);
    }
    evaluateOwnTargets(load, results);
  }

  /** Adds the ratios that only some cases have. */
  private void evaluateOwnTargets(BystanderCase load, Map<Side, List<CrowdRound>> results) {
    switch (load) {
      case PAGE -> evaluateSteady(load, Side.SHARED, Side.ECHO, P99_OF_FLOOR, results);
      case WRITERS, COUNTER, COUNTER_LITERAL -> {
        evaluateSteady(load, Side.ENDPOINT, Side.FEW, P99_OF_FLOOR, results);
        evaluateSteady(load, Side.ENDPOINT, Side.SINGLY, BATCHES_OF_SINGLY, results);
      }
      case CURSORS, TOMBSTONES -> evaluateOnset(load, results);
      case BUSY_NEIGHBOUR, ZIPF_NEIGHBOURS ->
          evaluateSteady(load, Side.ENDPOINT, Side.DIRECT, NEIGHBOURS_OF_DIRECT, results);
      case TIER -> {
        evaluateSteady(load, Side.TIER, Side.DIRECT, TIER_OF_DIRECT, results);
        evaluateSteady(load, Side.TIER, Side.ENDPOINT, TIER_OF_ENDPOINT, results);
      }
      case TIER_WRITERS ->
          evaluateSteady(load, Side.TIER, Side.ENDPOINT, TIER_OF_ENDPOINT, results);
      case JOB_READS, JOB_WRITES -> {
        evaluateSteady(load, Side.ENDPOINT, Side.DIRECT, JOB_OF_DIRECT, results);
        evaluateSteady(load, Side.TIER, Side.DIRECT, JOB_OF_DIRECT, results);
      }
      case SCAN, REST, REWRITES, CONDITIONS, BULK, BULK_REWRITES -> {}
    }
  }

  /** Adds medians of the rounds, the worst round's p99, and the sums of answers and failures. */
  private void addRows(BystanderCase load, Side side, List<CrowdRound> rounds, CrowdRound total) {
    if (!load.isAlone()) {
      bystanders.add(
          List.of(
              load.toString(),
              side.toString(),
              medianMillis(latencies(rounds), 50),
              p99(rounds),
              latencies(rounds).stream().mapToDouble(each -> each.millis(99)).max().orElseThrow(),
              median(rounds, each -> each.bystander().latenciesFromSend().millis(99)),
              medianMillis(onsets(rounds), 50),
              medianMillis(onsets(rounds), 99),
              total.failures().size()));
    }
    RoundResult crowd = total.crowd();
    if (load.callers() > 0) {
      crowds.add(
          List.of(
              load.toString(),
              side.toString(),
              MeasuredRatio.median(throughputs(rounds)),
              median(rounds, each -> each.crowd().latencies().millis(50)),
              median(rounds, each -> each.crowd().latencies().millis(99)),
              crowd.answers(),
              crowd.errors()));
    }
    if (!total.failures().isEmpty()) {
      warn("%s, %s: the bystander got %s".formatted(load, side, total.failures().getFirst()));
    }
    if (crowd.errors() > 0) {
      warn("%s, %s: the crowd got %s".formatted(load, side, crowd.firstError()));
    }
  }

  /**
   * Adds the ratio of the bystander's p99 to its p99 without Weir, either under the same crowd or
   * without a crowd. Meeting either bound suffices, so the report uses the more lenient bound.
   */
  private void evaluateLatency(
      BystanderCase load, Side side, List<CrowdRound> rounds, List<CrowdRound> direct) {
    boolean batches = side.together() != Side.CLIENT && load.isBatched();
    double ofDirect = batches ? BATCHES_OF_DIRECT : P99_OF_DIRECT;
    // The rounds without a crowd use all CPUs, so they are no baseline for a side on split CPUs.
    boolean byRest =
        !atRest.isEmpty()
            && !side.isApart()
            && !batches
            && P99_OF_REST * p99(atRest) > ofDirect * p99(direct);
    ratios.add(
        MeasuredRatio.ofPercentile(
            "%s_%s_p99".formatted(load, side),
            "%s: bystander's p99, %s ÷ %s"
                .formatted(load, side, byRest ? "direct at rest" : side.direct()),
            latencies(rounds),
            latencies(byRest ? atRest : direct),
            99,
            Threshold.atMost(byRest ? P99_OF_REST : ofDirect)));
  }

  /** Compares the bystander's p99 in the crowd's first three seconds. */
  private void evaluateOnset(BystanderCase load, Map<Side, List<CrowdRound>> results) {
    List<CrowdRound> top = results.get(Side.ENDPOINT);
    List<CrowdRound> bottom = results.get(Side.DIRECT);
    if (top != null && bottom != null) {
      ratios.add(
          MeasuredRatio.ofPercentile(
              load + "_endpoint_onset_p99",
              load + ": bystander's p99 in the first 3 s, endpoint ÷ direct",
              onsets(top),
              onsets(bottom),
              99,
              ONSET_OF_DIRECT));
    }
  }

  /** Compares the bystander's p99 on two sides in the steady window. */
  private void evaluateSteady(
      BystanderCase load,
      Side side,
      Side baseline,
      Threshold target,
      Map<Side, List<CrowdRound>> results) {
    List<CrowdRound> top = results.get(side);
    List<CrowdRound> bottom = results.get(baseline);
    if (top != null && bottom != null) {
      ratios.add(
          MeasuredRatio.ofPercentile(
              "%s_%s_p99_%s".formatted(load, side, baseline),
              "%s: bystander's p99, %s ÷ %s".formatted(load, side, baseline),
              latencies(top),
              latencies(bottom),
              99,
              target));
    }
  }

  private void evaluateThroughput(
      BystanderCase load, Side side, Side baseline, Map<Side, List<CrowdRound>> results) {
    List<CrowdRound> top = results.get(side);
    List<CrowdRound> bottom = results.get(baseline);
    if (top != null && bottom != null) {
      ratios.add(
          MeasuredRatio.of(
              "%s%s_throughput_%s".formatted(load, side == Side.TIER ? "_tier" : "", baseline),
              "%s: throughput, %s ÷ %s".formatted(load, side, baseline),
              throughputs(top),
              throughputs(bottom),
              throughputTarget(load)));
    }
  }

  private static Threshold throughputTarget(BystanderCase load) {
    if (load.isBatched()) {
      return load == BystanderCase.WRITERS ? INSERTS_THROUGHPUT : COUNTER_THROUGHPUT;
    }
    return load.isAlone() ? THROUGHPUT_ALONE : CROWD_THROUGHPUT;
  }

  private static double p99(List<CrowdRound> rounds) {
    return medianMillis(latencies(rounds), 99);
  }

  private static double median(List<CrowdRound> rounds, ToDoubleFunction<CrowdRound> figure) {
    return MeasuredRatio.median(rounds.stream().map(figure::applyAsDouble).toList());
  }

  private static List<LatencyHistogram> latencies(List<CrowdRound> rounds) {
    return rounds.stream().map(round -> round.bystander().latencies()).toList();
  }

  private static List<LatencyHistogram> onsets(List<CrowdRound> rounds) {
    return rounds.stream().map(round -> round.onset().latencies()).toList();
  }

  private static List<Double> throughputs(List<CrowdRound> rounds) {
    return rounds.stream().map(round -> round.crowd().perSecond()).toList();
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  /** Compares the rounds of all cases with their targets. Call it once. */
  BenchReport build(Map<BystanderCase, Map<Side, List<CrowdRound>>> results) {
    atRest =
        results.getOrDefault(BystanderCase.REST, Map.of()).getOrDefault(Side.DIRECT, List.of());
    results.forEach(this::add);
    if (!bystanders.isEmpty()) {
      ratios.add(
          MeasuredRatio.single(
              "failures", "bystander's failures on protected sides", bystanderFailures, 0));
    }
    List<ResultTable> tables =
        List.of(
            new ResultTable(
                "bystander",
                List.of(
                    "load",
                    "side",
                    "p50_millis",
                    "p99_millis",
                    "worst_p99_millis",
                    "p99_from_send_millis",
                    "onset_p50_millis",
                    "onset_p99_millis",
                    "bystander_failures"),
                bystanders),
            new ResultTable(
                "crowd",
                List.of(
                    "load",
                    "side",
                    "per_second",
                    "p50_millis",
                    "p99_millis",
                    "answers",
                    "crowd_failures"),
                crowds));
    return new BenchReport("bystander", ratios, tables, warnings);
  }
}

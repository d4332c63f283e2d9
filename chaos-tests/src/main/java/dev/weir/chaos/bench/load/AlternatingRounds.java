package dev.weir.chaos.bench.load;

import dev.weir.messages.Ticker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jgroups.protocols.pbcast.STABLE;

/**
 * Measures contenders in turns (A B A B), so that noise longer than a round affects all. Each
 * contender is warmed up until it stops getting faster and its JIT compilers are idle. A failed
 * request after the warm-up invalidates the measurement.
 */
public final class AlternatingRounds {

  private static final double STABLE = 1.05;

  /** Above this share of all CPU time, JIT compilation is still in progress. */
  private static final double COMPILING = 0.05;

  private final RoundPlan plan;
  private final Function<Contender, CpuTime.Meter> meters;
  private final Ticker ticker;
  private final Consumer<String> progress;
  private final List<String> warnings = new ArrayList<>();

  public AlternatingRounds(
      RoundPlan plan, CpuTime.Meter meter, Ticker ticker, Consumer<String> progress) {
    this(plan, _ -> meter, ticker, progress);
  }

  /** Measures contenders that use different processes. */
  public AlternatingRounds(
      RoundPlan plan,
      Function<Contender, CpuTime.Meter> meters,
      Ticker ticker,
      Consumer<String> progress) {
    this.plan = plan;
    this.meters = meters;
    this.ticker = ticker;
    this.progress = progress;
  }

  /**
   * Applies a load to each contender in turns. Blocks.
   *
   * @param what the load's name
   * @return one result per round, by contender name
   * @throws InvalidMeasurementException if a request fails after the warm-up
   */
  public Map<String, List<RoundResult>> run(
      String what, LoadGenerator load, List<Contender> contenders) {
    contenders.forEach(contender -> warmUp(what, load, contender));
    Map<String, List<RoundResult>> results = new LinkedHashMap<>();
    for (int round = 1; round <= plan.rounds(); round++) {
      List<String> words = new ArrayList<>();
      for (Contender contender : contenders) {
        RoundResult result = sample(what, load, contender);
        results.computeIfAbsent(contender.name(), _ -> new ArrayList<>()).add(result);
        words.add(
            "%s %.0f/s p99 %.1f ms"
                .formatted(contender.name(), result.perSecond(), result.latencies().millis(99)));
        warn(what, contender, round, result);
      }
      progress.accept("%s, round %d: %s".formatted(what, round, String.join(", ", words)));
    }
    return results;
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  private void warn(String what, Contender contender, int round, RoundResult result) {
    if (!result.isReached()) {
      warnings.add(
          "%s, round %d: %s carried %.0f/s of %.0f/s"
              .formatted(
                  what, round, contender.name(), result.perSecond(), result.offeredPerSecond()));
    }
  }

  /** Warms one contender up. A window in which a cold server rejects requests does not count. */
  public void warmUp(String what, LoadGenerator load, Contender contender) {
    CpuTime.Meter meter = meters.apply(contender);
    List<Double> costs = new ArrayList<>();
    boolean compiling = true;
    for (int i = 0; i < plan.warmUp() && (compiling || !isStable(costs)); i++) {
      long compilers = meter.compilerNanos();
      RoundResult result = measure(load.warming(), contender);
      compiling = meter.compilerNanos() - compilers > COMPILING * result.cpu().total();
      if (result.errors() == 0) {
        costs.add(1 / result.perCpuSecond());
      } else {
        warnings.add(what + ", during the warm-up: " + failures(contender, result));
      }
    }
    if (compiling) {
      progress.accept(
          "%s: the warm-up of %s ends with busy JIT compilers".formatted(what, contender.name()));
    }
  }

  /** Whether the last two windows are at most 5 % cheaper than the one before them. */
  static boolean isStable(List<Double> costs) {
    int size = costs.size();
    return size >= 3
        && Math.min(costs.get(size - 1), costs.get(size - 2)) * STABLE >= costs.get(size - 3);
  }

  /**
   * Runs one round without a warm-up. Blocks.
   *
   * @throws InvalidMeasurementException if a request fails
   */
  public RoundResult sample(String what, LoadGenerator load, Contender contender) {
    RoundResult result = measure(load, contender);
    if (result.errors() > 0) {
      throw new InvalidMeasurementException(what + ": " + failures(contender, result));
    }
    return result;
  }

  private static String failures(Contender contender, RoundResult result) {
    return "%d of %d requests of %s failed, the first with %s"
        .formatted(
            result.errors(),
            result.errors() + result.answers(),
            contender.name(),
            result.firstError());
  }

  private RoundResult measure(LoadGenerator load, Contender contender) {
    CpuTime.Meter meter = meters.apply(contender);
    CpuTime before = meter.read();
    RoundResult result = load.run(contender.requests(), plan.window(), ticker);
    return result.with(meter.read().since(before));
  }
}

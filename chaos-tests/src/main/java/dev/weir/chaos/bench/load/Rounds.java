package dev.weir.chaos.bench.load;

import dev.weir.messages.Ticker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures contenders in turns (A B A B), so that noise longer than a round affects all. Each
 * contender is warmed up until it stops getting faster and its JIT compilers are idle. A failed
 * request after the warm-up invalidates the measurement.
 */
public final class Rounds {

  private static final double STABLE = 1.05;

  /** Above this share of all CPU time, JIT compilation is still in progress. */
  private static final double COMPILING = 0.05;

  private final Plan plan;
  private final Cpu.Meter meter;
  private final Ticker ticker;
  private final Consumer<String> progress;
  private final List<String> warnings = new ArrayList<>();

  public Rounds(Plan plan, Cpu.Meter meter, Ticker ticker, Consumer<String> progress) {
    this.plan = plan;
    this.meter = meter;
    this.ticker = ticker;
    this.progress = progress;
  }

  /**
   * Applies a load to each contender in turns. Blocks.
   *
   * @param what the load's name
   * @return one result per round, by contender name
   * @throws NoFigureException if a request fails after the warm-up
   */
  public Map<String, List<Sample>> run(String what, Load load, List<Side> sides) {
    sides.forEach(side -> warmUp(what, load, side));
    Map<String, List<Sample>> samples = new LinkedHashMap<>();
    for (int round = 1; round <= plan.rounds(); round++) {
      List<String> words = new ArrayList<>();
      for (Side side : sides) {
        Sample sample = sample(what, load, side);
        samples.computeIfAbsent(side.name(), _ -> new ArrayList<>()).add(sample);
        words.add(
            "%s %.0f/s p99 %.1f ms"
                .formatted(side.name(), sample.perSecond(), sample.latencies().millis(99)));
        warn(what, side, round, sample);
      }
      progress.accept("%s, round %d: %s".formatted(what, round, String.join(", ", words)));
    }
    return samples;
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  private void warn(String what, Side side, int round, Sample sample) {
    if (!sample.isReached()) {
      warnings.add(
          "%s, round %d: %s carried %.0f/s of %.0f/s"
              .formatted(what, round, side.name(), sample.perSecond(), sample.offeredPerSecond()));
    }
  }

  /** A cold server may reject requests. Such a window does not count towards stability. */
  private void warmUp(String what, Load load, Side side) {
    List<Double> costs = new ArrayList<>();
    boolean compiling = true;
    for (int i = 0; i < plan.warmUp() && (compiling || !isStable(costs)); i++) {
      long compilers = meter.compilerNanos();
      Sample sample = measure(load.warming(), side);
      compiling = meter.compilerNanos() - compilers > COMPILING * sample.cpu().total();
      if (sample.errors() == 0) {
        costs.add(1 / sample.perCpuSecond());
      } else {
        warnings.add(what + ", while it was cold: " + failures(side, sample));
      }
    }
  }

  /** Whether the last two windows are at most 5 % cheaper than the one before them. */
  static boolean isStable(List<Double> costs) {
    int size = costs.size();
    return size >= 3
        && Math.min(costs.get(size - 1), costs.get(size - 2)) * STABLE >= costs.get(size - 3);
  }

  private Sample sample(String what, Load load, Side side) {
    Sample sample = measure(load, side);
    if (sample.errors() > 0) {
      throw new NoFigureException(what + ": " + failures(side, sample));
    }
    return sample;
  }

  private static String failures(Side side, Sample sample) {
    return "%d of %d requests of %s failed, the first with %s"
        .formatted(
            sample.errors(), sample.errors() + sample.answers(), side.name(), sample.firstError());
  }

  private Sample measure(Load load, Side side) {
    Cpu before = meter.read();
    Sample sample = load.run(side.requests(), plan.window(), ticker);
    return sample.with(meter.read().since(before));
  }
}

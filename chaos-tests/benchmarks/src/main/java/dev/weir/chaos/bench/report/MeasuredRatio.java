package dev.weir.chaos.bench.report;

import dev.weir.chaos.load.LatencyHistogram;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Weir's result divided by a contender's, with a target and a verdict. Each round divides two
 * results that lie seconds apart, so slower noise cancels out. The figure is the median of the
 * rounds, which one slow round cannot set.
 *
 * @param id short and stable, such as {@code P1}
 * @param meaning what is divided by what
 * @param perRound at least one value
 * @param interval the median's uncertainty; empty if the rounds are too few to tell
 */
public record MeasuredRatio(
    String id,
    String meaning,
    List<Double> perRound,
    Optional<Interval> interval,
    Threshold target) {

  /** Where the interval lies. */
  public enum Verdict {
    /** The whole interval meets the target. */
    MET,
    /** The whole interval misses the target. */
    MISSED,
    /** The interval spans the target, or there is no interval. */
    UNDECIDED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public MeasuredRatio {
    if (perRound.isEmpty()) {
      throw new IllegalArgumentException("there is no round");
    }
    perRound = perRound.stream().sorted().toList();
  }

  public MeasuredRatio(String id, String meaning, List<Double> perRound, Threshold target) {
    this(id, meaning, perRound, Interval.ofMedian(perRound), target);
  }

  /** Divides the two lists element by element. */
  public static MeasuredRatio of(
      String id, String meaning, List<Double> weir, List<Double> rival, Threshold target) {
    if (weir.size() != rival.size()) {
      throw new IllegalArgumentException(
          "%s: %d rounds against %d".formatted(id, weir.size(), rival.size()));
    }
    List<Double> ratios =
        IntStream.range(0, weir.size()).mapToObj(i -> weir.get(i) / rival.get(i)).toList();
    return new MeasuredRatio(id, meaning, ratios, target);
  }

  /** Divides the two sides' percentiles round by round. */
  public static MeasuredRatio ofPercentile(
      String id,
      String meaning,
      List<LatencyHistogram> weir,
      List<LatencyHistogram> rival,
      double percent,
      Threshold target) {
    return of(id, meaning, millis(weir, percent), millis(rival, percent), target);
  }

  /** Wraps a value that is measured once. The value itself is compared with the target. */
  public static MeasuredRatio single(String id, String meaning, double value, Threshold target) {
    Optional<Interval> point = Optional.of(new Interval(value, value));
    return new MeasuredRatio(id, meaning, List.of(value), point, target);
  }

  /** Wraps a value that is measured once and has an upper bound. */
  public static MeasuredRatio single(String id, String meaning, double value, double max) {
    return single(id, meaning, value, Threshold.atMost(max));
  }

  /** Returns the median of the rounds' percentiles, in milliseconds. */
  public static double medianMillis(List<LatencyHistogram> rounds, double percent) {
    return median(millis(rounds, percent));
  }

  private static List<Double> millis(List<LatencyHistogram> rounds, double percent) {
    return rounds.stream().map(round -> round.millis(percent)).toList();
  }

  public double median() {
    return median(perRound);
  }

  /** Returns the middle value, or the mean of the two middle values. Needs at least one value. */
  public static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  double min() {
    return perRound.getFirst();
  }

  double max() {
    return perRound.getLast();
  }

  /** Whether the median reaches the target, however uncertain it is. */
  boolean isOnTarget() {
    return target.isMetBy(median());
  }

  public Verdict verdict() {
    boolean isClear =
        interval
            .filter(range -> target.isMetBy(range.low()) == isOnTarget())
            .filter(range -> target.isMetBy(range.high()) == isOnTarget())
            .isPresent();
    if (!isClear) {
      return Verdict.UNDECIDED;
    }
    return isOnTarget() ? Verdict.MET : Verdict.MISSED;
  }

  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("median", median());
    json.put("min", min());
    json.put("max", max());
    json.put("target", target.toString());
    json.put("met", verdict() == Verdict.MET);
    json.put("meaning", meaning);
    json.put("rounds", perRound.size());
    interval.ifPresent(range -> {
      json.put("low", range.low());
      json.put("high", range.high());
    });
    json.put("verdict", verdict().toString());
    return json;
  }
}

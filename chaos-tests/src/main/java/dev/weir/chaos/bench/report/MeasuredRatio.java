package dev.weir.chaos.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Weir's result divided by a contender's, for each pair of consecutive rounds. Noise that lasts
 * longer than a round cancels out.
 *
 * @param id short and stable, such as {@code P1}
 * @param meaning what is divided by what
 * @param perRound at least one value
 */
public record MeasuredRatio(String id, String meaning, List<Double> perRound, Threshold target) {

  public MeasuredRatio {
    if (perRound.isEmpty()) {
      throw new IllegalArgumentException(id + " has no round");
    }
    perRound = perRound.stream().sorted().toList();
  }

  /** Divides the two lists element by element. */
  public static MeasuredRatio of(
      String id, String meaning, List<Double> weir, List<Double> rival, Threshold target) {
    if (weir.size() != rival.size()) {
      throw new IllegalArgumentException(
          "%s: %d rounds against %d".formatted(id, weir.size(), rival.size()));
    }
    List<Double> ratios = new ArrayList<>();
    for (int i = 0; i < weir.size(); i++) {
      ratios.add(weir.get(i) / rival.get(i));
    }
    return new MeasuredRatio(id, meaning, ratios, target);
  }

  /** Wraps a value that is measured once and has an upper bound. */
  public static MeasuredRatio single(String id, String meaning, double value, double max) {
    return new MeasuredRatio(id, meaning, List.of(value), Threshold.atMost(max));
  }

  public double median() {
    return median(perRound);
  }

  /** Returns the middle value, or the mean of the two middle values. */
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

  /** Whether the median reaches the target. */
  public boolean isMet() {
    return target.isMetBy(median());
  }

  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("median", median());
    json.put("min", min());
    json.put("max", max());
    json.put("target", target.toString());
    json.put("met", isMet());
    return json;
  }
}

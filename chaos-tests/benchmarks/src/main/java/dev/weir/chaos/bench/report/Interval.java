package dev.weir.chaos.bench.report;

import java.util.List;
import java.util.Optional;

/**
 * A 90 % confidence interval. A target counts as met or missed only if the whole interval lies on
 * one side of it. The sign test's end is wrong in at most one run of twenty. The test takes the
 * rounds as independent, and assumes no distribution.
 */
public record Interval(double low, double high) {

  /** With four rounds, all lie on one side of the true median in one run of sixteen. */
  public static final int MIN_ROUNDS = 5;

  private static final double TAIL = 0.05;

  /** Returns the sign test's interval for the median; empty for too few rounds. */
  static Optional<Interval> ofMedian(List<Double> rounds) {
    int count = rounds.size();
    if (count < MIN_ROUNDS) {
      return Optional.empty();
    }
    // The median lies below the value of rank k if at most k values lie below the median.
    // Their number is binomial. Logarithms keep 2^-count from underflowing.
    int outside = -1;
    double logExactly = -count * Math.log(2);
    for (double atMost = Math.exp(logExactly); atMost <= TAIL; atMost += Math.exp(logExactly)) {
      outside++;
      logExactly += Math.log((double) (count - outside) / (outside + 1));
    }
    List<Double> sorted = rounds.stream().sorted().toList();
    return Optional.of(new Interval(sorted.get(outside), sorted.get(count - 1 - outside)));
  }
}

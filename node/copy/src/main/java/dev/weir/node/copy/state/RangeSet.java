package dev.weir.node.copy.state;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A set of a {@link Plan}'s token ranges, stored as runs of consecutive range numbers. Beyond
 * {@value #MAX_RUNS} runs, the closest runs join. So a set may hold more ranges than were added,
 * but never fewer.
 *
 * @param runs ascending, and apart from each other
 */
public record RangeSet(List<Run> runs) {

  public static final RangeSet NONE = new RangeSet(List.of());

  /** Keeps a set small, because every node reads the record that holds it once a second. */
  static final int MAX_RUNS = 1_000;

  /** The numbers from {@code from} up to, but without, {@code to}. */
  public record Run(int from, int to) {}

  public static RangeSet of(int from, int to) {
    return new RangeSet(List.of(new Run(from, to)));
  }

  public static RangeSet of(BitSet numbers) {
    return joined(numbers.stream().mapToObj(number -> new Run(number, number + 1)).toList());
  }

  public RangeSet union(RangeSet other) {
    return joined(
        Stream.concat(runs.stream(), other.runs.stream())
            .sorted(Comparator.comparingInt(Run::from))
            .toList());
  }

  public boolean contains(int number) {
    return runs.stream().anyMatch(run -> run.from <= number && number < run.to);
  }

  private static RangeSet joined(List<Run> sorted) {
    List<Run> runs = joined(sorted, 0);
    for (int distance = 1; runs.size() > MAX_RUNS; distance *= 2) {
      runs = joined(runs, distance);
    }
    return new RangeSet(List.copyOf(runs));
  }

  private static List<Run> joined(List<Run> sorted, int maxDistance) {
    List<Run> runs = new ArrayList<>();
    for (Run run : sorted) {
      if (!runs.isEmpty() && run.from - runs.getLast().to <= maxDistance) {
        Run last = runs.removeLast();
        runs.add(new Run(last.from, Math.max(last.to, run.to)));
      } else {
        runs.add(run);
      }
    }
    return runs;
  }
}

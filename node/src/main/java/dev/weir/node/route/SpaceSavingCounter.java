package dev.weir.node.route;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Counts the most frequent keys in bounded memory ("Efficient Computation of Frequent and Top-k
 * Elements in Data Streams", Metwally, Agrawal and El Abbadi, 2005). A new key replaces the rarest
 * one and inherits its count as the error. Not thread-safe.
 *
 * <p>Every key with a frequency above {@code 1 / slots} is guaranteed to be present.
 */
final class SpaceSavingCounter {

  /** A key that occurred between {@code count - error} and {@code count} times. */
  record Counted(long key, long count, long error) {

    long atLeast() {
      return count - error;
    }
  }

  private final long[] keys;
  private final long[] counts;
  private final long[] errors;
  private int taken;

  /** A lower bound on all counts, which only grow. */
  private long least;

  /** The slot of the last replacement. */
  private int rarest;

  SpaceSavingCounter(int slots) {
    this.keys = new long[slots];
    this.counts = new long[slots];
    this.errors = new long[slots];
  }

  /** Scans linearly, which beats a map for a few dozen slots. */
  void add(long key) {
    int slot = 0;
    while (slot < taken && keys[slot] != key) {
      slot++;
    }
    if (slot == taken) {
      slot = taken < keys.length ? taken++ : rarest();
      keys[slot] = key;
      errors[slot] = counts[slot];
    }
    counts[slot]++;
  }

  /** Resumes at the last replacement: if all keys are rare, the next slot matches at once. */
  private int rarest() {
    for (int looked = 0; looked < keys.length; looked++) {
      rarest = (rarest + 1) % keys.length;
      if (counts[rarest] == least) {
        return rarest;
      }
    }
    least = Arrays.stream(counts).min().orElseThrow();
    return rarest();
  }

  /** All tracked keys, most frequent first. */
  List<Counted> counted() {
    return IntStream.range(0, taken)
        .mapToObj(slot -> new Counted(keys[slot], counts[slot], errors[slot]))
        .sorted(Comparator.comparingLong(Counted::atLeast).reversed())
        .toList();
  }
}

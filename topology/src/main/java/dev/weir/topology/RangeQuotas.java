package dev.weir.topology;

import dev.weir.topology.Candidate.Standing;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Computes how many ranges of channels each {@linkplain Candidate candidate node} should own, by
 * weight. Rounding favours current owners, which minimises moves.
 */
final class RangeQuotas {

  private final Standing[] standings;
  private final int[] weights;
  private final int[] owned;
  private final int[] targets;

  /**
   * Computes the quotas.
   *
   * @param owners each range's current owner as a candidate index, or −1
   */
  RangeQuotas(List<Candidate> candidates, int[] owners) {
    standings = effective(candidates);
    weights = candidates.stream().mapToInt(Candidate::weight).toArray();
    owned = new int[weights.length];
    for (int owner : owners) {
      if (owner >= 0) {
        owned[owner]++;
      }
    }
    targets = new int[weights.length];
    share(owners.length);
  }

  /** Without a TAKES candidate, promotes the KEEPS candidates, or else the LEAVES candidates. */
  private static Standing[] effective(List<Candidate> candidates) {
    Standing[] standings = candidates.stream().map(Candidate::standing).toArray(Standing[]::new);
    for (Standing next : List.of(Standing.KEEPS, Standing.LEAVES)) {
      if (Arrays.asList(standings).contains(Standing.TAKES)) {
        break;
      }
      Arrays.setAll(standings, i -> standings[i] == next ? Standing.TAKES : standings[i]);
    }
    return standings;
  }

  private void share(int ranges) {
    long left = ranges;
    long weight = 0;
    for (int i = 0; i < size(); i++) {
      if (standings[i] == Standing.KEEPS) {
        targets[i] = owned[i];
        left -= owned[i];
      } else if (standings[i] == Standing.TAKES) {
        weight += weights[i];
      }
    }
    long whole = 0;
    for (int i = 0; i < size(); i++) {
      if (takes(i)) {
        targets[i] = (int) (left * weights[i] / weight);
        whole += targets[i];
      }
    }
    long pool = left;
    long sum = weight;
    IntStream.range(0, size())
        .filter(i -> takes(i) && pool * weights[i] % sum != 0)
        .boxed()
        .sorted(
            Comparator.<Integer>comparingInt(i -> owned[i] > targets[i] ? 0 : 1)
                .thenComparingLong(i -> -(pool * weights[i] % sum))
                .thenComparingInt(i -> i))
        .limit(left - whole)
        .toList()
        .forEach(i -> targets[i]++);
  }

  int size() {
    return standings.length;
  }

  int weight(int candidate) {
    return weights[candidate];
  }

  /** Whether the candidate can receive more ranges. */
  boolean takes(int candidate) {
    return standings[candidate] == Standing.TAKES;
  }

  boolean leaves(int candidate) {
    return standings[candidate] == Standing.LEAVES;
  }

  /** Owned ranges minus quota. */
  int surplus(int candidate) {
    return owned[candidate] - targets[candidate];
  }

  void gave(int candidate) {
    owned[candidate]--;
  }

  void got(int candidate) {
    owned[candidate]++;
  }
}

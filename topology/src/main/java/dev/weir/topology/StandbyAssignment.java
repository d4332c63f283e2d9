package dev.weir.topology;

import java.util.Arrays;

/**
 * The second step of {@link Placement}: assigns each range of channels a standby, the node that
 * takes over if the owner fails. Each candidate covers at most its weighted share of one owner's
 * ranges, rounded up, so a failed owner's load is spread. Existing standbys stay if they fit.
 */
final class StandbyAssignment {

  private static final int NONE = -1;

  private final RangeQuotas quotas;
  private final int[] owners;
  private final int[] standbys;

  /** How many of the current owner's ranges each candidate covers. */
  private final int[] counts;

  private long takingWeight;

  private long stayingWeight;

  /** Updates {@code standbys} in place. */
  StandbyAssignment(RangeQuotas quotas, int[] owners, int[] standbys) {
    this.quotas = quotas;
    this.owners = owners;
    this.standbys = standbys;
    this.counts = new int[quotas.size()];
  }

  void assign() {
    int[][] owned = rangesByOwner();
    for (int candidate = 0; candidate < quotas.size(); candidate++) {
      takingWeight += quotas.takes(candidate) ? quotas.weight(candidate) : 0;
      stayingWeight += quotas.leaves(candidate) ? 0 : quotas.weight(candidate);
    }
    for (int owner = 0; owner < owned.length; owner++) {
      spread(owner, owned[owner]);
    }
  }

  private int[][] rangesByOwner() {
    int[] sizes = new int[quotas.size()];
    for (int owner : owners) {
      sizes[owner]++;
    }
    int[][] owned = new int[sizes.length][];
    Arrays.setAll(owned, owner -> new int[sizes[owner]]);
    for (int range = owners.length - 1; range >= 0; range--) {
      owned[owners[range]][--sizes[owners[range]]] = range;
    }
    return owned;
  }

  private void spread(int owner, int[] ranges) {
    Arrays.fill(counts, 0);
    for (int range : ranges) {
      int standby = standbys[range];
      boolean fits =
          standby != NONE
              && standby != owner
              && !quotas.leaves(standby)
              && counts[standby] < limit(owner, standby, ranges.length);
      if (fits) {
        counts[standby]++;
      } else {
        standbys[range] = NONE;
      }
    }
    int from = owner;
    for (int range : ranges) {
      if (standbys[range] == NONE) {
        from = pick(owner, ranges.length, from);
        if (from == NONE) {
          return;
        }
        standbys[range] = from;
        counts[from]++;
      }
    }
  }

  /**
   * Picks the next candidate below its limit, round robin. KEEPS candidates are the last resort.
   */
  private int pick(int owner, int ranges, int from) {
    for (boolean keepers : new boolean[] {false, true}) {
      for (int step = 1; step <= quotas.size(); step++) {
        int candidate = (from + step) % quotas.size();
        if (candidate != owner
            && !quotas.leaves(candidate)
            && (keepers || quotas.takes(candidate))
            && counts[candidate] < limit(owner, candidate, ranges)) {
          return candidate;
        }
      }
    }
    return NONE;
  }

  /**
   * The candidate's share of one owner's ranges, rounded up. The total weight counts only the other
   * TAKES candidates, if any, so that they can cover all ranges.
   */
  private int limit(int owner, int candidate, int ranges) {
    long taking = takingWeight - (quotas.takes(owner) ? quotas.weight(owner) : 0);
    long staying = stayingWeight - (quotas.leaves(owner) ? 0 : quotas.weight(owner));
    long others = taking > 0 ? taking : staying;
    return (int) -Math.floorDiv(-(long) ranges * quotas.weight(candidate), others);
  }
}

package dev.weir.topology;

import java.util.Arrays;

/**
 * The second step of placement: assigns a standby to each range. Each candidate covers at most its
 * share of one owner's ranges, rounded up. Existing standbys stay if they fit.
 */
final class Standbys {

  private static final int NOBODY = -1;

  private final Shares shares;
  private final int[] owners;
  private final int[] standbys;

  /** How many of the current owner's ranges each candidate covers. */
  private final int[] counts;

  private long takingWeight;

  private long stayingWeight;

  /** Updates {@code standbys} in place. */
  Standbys(Shares shares, int[] owners, int[] standbys) {
    this.shares = shares;
    this.owners = owners;
    this.standbys = standbys;
    this.counts = new int[shares.size()];
  }

  void settle() {
    int[][] owned = rangesByOwner();
    for (int candidate = 0; candidate < shares.size(); candidate++) {
      takingWeight += shares.takes(candidate) ? shares.weight(candidate) : 0;
      stayingWeight += shares.leaves(candidate) ? 0 : shares.weight(candidate);
    }
    for (int owner = 0; owner < owned.length; owner++) {
      spread(owner, owned[owner]);
    }
  }

  private int[][] rangesByOwner() {
    int[] sizes = new int[shares.size()];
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
          standby != NOBODY
              && standby != owner
              && !shares.leaves(standby)
              && counts[standby] < limit(owner, standby, ranges.length);
      if (fits) {
        counts[standby]++;
      } else {
        standbys[range] = NOBODY;
      }
    }
    int from = owner;
    for (int range : ranges) {
      if (standbys[range] == NOBODY) {
        from = pick(owner, ranges.length, from);
        if (from == NOBODY) {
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
      for (int step = 1; step <= shares.size(); step++) {
        int candidate = (from + step) % shares.size();
        if (candidate != owner
            && !shares.leaves(candidate)
            && (keepers || shares.takes(candidate))
            && counts[candidate] < limit(owner, candidate, ranges)) {
          return candidate;
        }
      }
    }
    return NOBODY;
  }

  /**
   * The candidate's share of one owner's ranges, rounded up. The total weight counts only the other
   * TAKES candidates, if any, so that they can cover all ranges.
   */
  private int limit(int owner, int candidate, int ranges) {
    long taking = takingWeight - (shares.takes(owner) ? shares.weight(owner) : 0);
    long staying = stayingWeight - (shares.leaves(owner) ? 0 : shares.weight(owner));
    long others = taking > 0 ? taking : staying;
    return (int) -Math.floorDiv(-(long) ranges * shares.weight(candidate), others);
  }
}

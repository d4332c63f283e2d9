package dev.weir.topology;

/**
 * The first step of {@link Placement}: assigns an owner node to each range of channels. Nodes that
 * leave or exceed their quota release ranges. A free range goes to its standby if that node is
 * below its quota, or else to another node that is.
 */
final class OwnerAssignment {

  private static final int NONE = -1;

  private final RangeQuotas quotas;
  private final int[] owners;
  private final int[] standbys;
  private int next;

  /**
   * Updates {@code owners} in place. {@code standbys} come from the previous table. Both hold a
   * candidate's index per range, or −1.
   */
  OwnerAssignment(RangeQuotas quotas, int[] owners, int[] standbys) {
    this.quotas = quotas;
    this.owners = owners;
    this.standbys = standbys;
  }

  void assign(int maxMoves) {
    int moves = maxMoves;
    for (int range = owners.length - 1; range >= 0; range--) {
      int owner = owners[range];
      if (owner == NONE) {
        continue;
      }
      if (quotas.leaves(owner)) {
        release(range);
      } else if (moves > 0 && quotas.surplus(owner) > 0) {
        release(range);
        moves--;
      }
    }
    promoteStandbys();
    for (int range = 0; range < owners.length; range++) {
      if (owners[range] == NONE) {
        give(range, nextBelowQuota());
      }
    }
  }

  private void release(int range) {
    quotas.gave(owners[range]);
    owners[range] = NONE;
  }

  private void promoteStandbys() {
    for (int range = 0; range < owners.length; range++) {
      int standby = standbys[range];
      if (owners[range] == NONE
          && standby != NONE
          && quotas.takes(standby)
          && quotas.surplus(standby) < 0) {
        give(range, standby);
      }
    }
  }

  private void give(int range, int candidate) {
    owners[range] = candidate;
    quotas.got(candidate);
  }

  /**
   * Returns the next candidate that takes ranges and is below its quota. One always exists, because
   * the quotas add up to all ranges.
   */
  private int nextBelowQuota() {
    while (!quotas.takes(next) || quotas.surplus(next) >= 0) {
      next++;
    }
    return next;
  }
}

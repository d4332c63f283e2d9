package dev.weir.node.failover.decision;

/**
 * One process's row of the lock.
 *
 * @param holder a random number of the process
 * @param version rises with each write, and is its timestamp
 * @param absence the latest version up to which the process may have served at the refuge, or 0
 * @param moved the same for conditions that committed only there
 * @param repaired the latest absence that an operator has repaired, or 0
 */
public record Claim(
    long holder,
    String node,
    long version,
    Stance stance,
    Conditions conditions,
    long absence,
    long moved,
    long repaired) {

  /** Above all versions of a running process. As a timestamp it lies in 1970. */
  private static final long RETIRED = 1L << 40;

  /** The timestamp of a deletion, above all versions. */
  static final long DELETED = 2 * RETIRED;

  /** Returns the last form of this claim, which no late write of its holder replaces. */
  Claim retired() {
    return new Claim(
        holder,
        node,
        RETIRED | version,
        Stance.WAITING,
        Conditions.NOWHERE,
        absence,
        moved,
        repaired);
  }

  /** Returns this row with the one cell that operators write. */
  public Claim withRepaired(long repairedAbsence) {
    return new Claim(holder, node, version, stance, conditions, absence, moved, repairedAbsence);
  }

  boolean isRetired() {
    return version >= RETIRED;
  }

  boolean isBehind() {
    return absence > repaired;
  }
}

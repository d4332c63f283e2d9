package dev.weir.node.region.failover.decision;

/**
 * One process's row in {@code region_claims}. It tells the other nodes where the process runs, or
 * wants to run, {@code LOCAL_*} statements.
 *
 * @param holder a random number that identifies the process
 * @param version rises with each write, and is its timestamp. Its high bits are flags, which an
 *     older node takes for part of the number
 * @param outage the latest version up to which the process may have served at the failover region,
 *     or 0
 * @param moved the same for LWTs that committed only there
 * @param repaired the highest {@code outage} whose writes the local database has received since, or
 *     0
 */
public record Claim(
    long holder,
    String node,
    long version,
    RoutingMode routingMode,
    LwtRegion lwtRegion,
    long outage,
    long moved,
    long repaired) {

  /** The flag of a claim whose routing mode expires. */
  static final long LEASED = 1L << 32;

  /**
   * The flag of a process that lists the partitions of all its unrepaired writes in the {@link
   * JournalTable}.
   */
  static final long JOURNALED = 1L << 33;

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
        RoutingMode.WAITING,
        LwtRegion.NOWHERE,
        outage,
        moved,
        repaired);
  }

  /** Returns this row with the one cell that other processes write. */
  public Claim withRepaired(long repairedOutage) {
    return new Claim(holder, node, version, routingMode, lwtRegion, outage, moved, repairedOutage);
  }

  /** Returns this claim without its routing mode. The right to run LWTs never expires. */
  Claim expired() {
    return new Claim(
        holder, node, version, RoutingMode.WAITING, lwtRegion, outage, moved, repaired);
  }

  public boolean isLeased() {
    return (version & LEASED) != 0;
  }

  /** Whether a catch-up can find the writes of this claim's outages. */
  public boolean isJournaled() {
    return (version & JOURNALED) != 0;
  }

  boolean isRetired() {
    return version >= RETIRED;
  }

  boolean needsRepair() {
    return outage > repaired;
  }

  boolean hasMovedLwt() {
    return moved > repaired;
  }
}

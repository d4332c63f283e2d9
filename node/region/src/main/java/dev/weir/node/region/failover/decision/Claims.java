package dev.weir.node.region.failover.decision;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Claims of one region. Each {@link Claim} says where one node runs {@code LOCAL_*} statements.
 * Together they decide which {@link RoutingMode} a node may take. A new question about them needs a
 * fact in {@link KnownClaims}.
 */
public record Claims(List<Claim> all) {

  static final Claims NONE = new Claims(List.of());

  private static final int FIRST_NUMBER = 100_000_000;
  private static final long MIXER = 0x9E3779B97F4A7C15L;

  public Claims {
    all = List.copyOf(all);
  }

  /** Whether the local database may lack writes that the region acknowledged. */
  public boolean needsRepair() {
    return all.stream().anyMatch(Claim::needsRepair);
  }

  /**
   * Returns nine digits that name the unrepaired outages. Empty while a node is in the mode AWAY,
   * because a repair that starts then misses its later writes.
   */
  public OptionalInt outage() {
    if (!needsRepair() || has(RoutingMode.AWAY)) {
      return OptionalInt.empty();
    }
    long sum = 0;
    for (Claim claim : unrepaired()) {
      long mixed = (claim.holder() + claim.outage()) * MIXER;
      sum += (mixed ^ (mixed >>> Integer.SIZE)) * MIXER;
    }
    return OptionalInt.of(FIRST_NUMBER + Math.floorMod(sum, 9 * FIRST_NUMBER));
  }

  /** Returns the claims of processes that may be running. */
  public List<Claim> active() {
    return all.stream().filter(claim -> !claim.isRetired()).toList();
  }

  public List<Claim> unrepaired() {
    return all.stream().filter(Claim::needsRepair).toList();
  }

  Optional<Claim> activeOf(long holder) {
    return active().stream().filter(claim -> claim.holder() == holder).findAny();
  }

  Claims without(long holder) {
    return new Claims(all.stream().filter(claim -> claim.holder() != holder).toList());
  }

  /** Whether the local database has all writes, and no node is about to change that. */
  boolean allowLocal() {
    return !has(RoutingMode.AWAY) && !needsRepair();
  }

  /**
   * Whether a process may take HOME. Its writes would escape a node that is AWAY, or whose LWTs and
   * reads run in the failover region.
   */
  boolean allowHome(long holder) {
    return !without(holder).has(RoutingMode.AWAY) && !haveMovedLwt() && allowLwt(LwtRegion.HOME);
  }

  /**
   * Whether a node may take the mode AWAY. A HOME claim forbids it. So does a BOTH claim, which
   * shows that the local database serves, unless a node is AWAY already.
   */
  boolean allowAway() {
    return !has(RoutingMode.HOME) && (!has(RoutingMode.BOTH) || has(RoutingMode.AWAY));
  }

  boolean allowLwt(LwtRegion target) {
    return all.stream()
        .allMatch(claim -> claim.lwtRegion() == target || claim.lwtRegion() == LwtRegion.NOWHERE);
  }

  /** Whether only the failover region may know some LWT writes. */
  public boolean haveMovedLwt() {
    return all.stream().anyMatch(Claim::hasMovedLwt);
  }

  boolean has(RoutingMode routingMode) {
    return all.stream().anyMatch(claim -> claim.routingMode() == routingMode);
  }
}

package dev.weir.node.region.failover.decision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Expires the leased claims that their nodes have stopped renewing, so that a dead node cannot
 * block a failover. A {@link Claim} says where a node runs {@code LOCAL_*} statements. This class
 * compares no clocks: it times on its own clock how long a version stays unchanged. Not
 * thread-safe.
 */
final class ClaimExpiry {

  /** A fifth longer than a lease, for clocks that run at different rates. */
  private static final Duration UNCHANGED = ClaimLease.LENGTH.plusSeconds(1);

  /** A claim that has missed a renewal will most likely expire. */
  private static final Duration OVERDUE = ClaimLease.RENEWAL.plusMillis(500);

  /**
   * The latest version of one claim.
   *
   * @param firstNanos when the first read that showed it had ended
   * @param lastNanos when the latest read that showed it had started
   */
  private record Sighting(long version, long firstNanos, long lastNanos) {}

  private final Map<Long, Sighting> byHolder = new HashMap<>();

  /**
   * Returns the claims of a read between these times, the expired ones without their routing mode.
   */
  Claims apply(Claims read, long startNanos, long endNanos) {
    for (Claim claim : read.all()) {
      long firstNanos = sightingOf(claim).map(Sighting::firstNanos).orElse(endNanos);
      byHolder.put(claim.holder(), new Sighting(claim.version(), firstNanos, startNanos));
    }
    return expiring(read, UNCHANGED, startNanos);
  }

  /** Forgets the claims that a read of all has not shown. */
  void retain(Claims read) {
    byHolder.keySet().retainAll(read.all().stream().map(Claim::holder).collect(Collectors.toSet()));
  }

  /** Whether the claim had missed a renewal when it was last read. */
  boolean wasOverdue(Claim claim) {
    return claim.isLeased()
        && sightingOf(claim)
            .filter(seen -> seen.lastNanos() - seen.firstNanos() >= OVERDUE.toNanos())
            .isPresent();
  }

  /** Returns the claims as they will be if the overdue ones expire. This grants no right. */
  Claims forecast(Claims claims, long nowNanos) {
    return expiring(claims, OVERDUE, nowNanos);
  }

  private Claims expiring(Claims claims, Duration unchanged, long atNanos) {
    List<Claim> result = new ArrayList<>();
    for (Claim claim : claims.all()) {
      long ageNanos = atNanos - sightingOf(claim).map(Sighting::firstNanos).orElse(atNanos);
      result.add(claim.isLeased() && ageNanos >= unchanged.toNanos() ? claim.expired() : claim);
    }
    return new Claims(result);
  }

  private Optional<Sighting> sightingOf(Claim claim) {
    return Optional.ofNullable(byHolder.get(claim.holder()))
        .filter(seen -> seen.version() == claim.version());
  }
}

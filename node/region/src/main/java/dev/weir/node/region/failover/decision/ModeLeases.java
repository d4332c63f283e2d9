package dev.weir.node.region.failover.decision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The current {@link ModeLease}, and the ended ones that still have running statements. A node must
 * wait for those statements, or discard their answers, before it gives up their routing mode.
 *
 * <p>No statement is overlooked. It counts itself, and then checks that its mode lease is current.
 * A change replaces the mode lease, and then reads the count. Any thread may call {@link #enter}
 * and {@link #current}; the monitor of {@link RegionLock} guards the rest.
 */
final class ModeLeases {

  /** The longest wait for an ended mode lease's statements. */
  private static final long DRAIN_NANOS = Duration.ofSeconds(5).toNanos();

  private record Ended(ModeLease modeLease, long atNanos) {}

  private final List<Ended> ended = new ArrayList<>();
  private volatile ModeLease current;

  ModeLeases(RoutingMode first) {
    current = new ModeLease(first, LwtRegion.NOWHERE, false);
  }

  ModeLease current() {
    return current;
  }

  ModeLease enter(boolean writes) {
    while (true) {
      ModeLease modeLease = current;
      modeLease.enter(writes);
      if (modeLease.equals(current)) {
        return modeLease;
      }
      modeLease.leave();
    }
  }

  void begin(ModeLease next, long nowNanos) {
    ended.removeIf(each -> each.modeLease().isEmpty());
    ModeLease old = current;
    ended.add(new Ended(old, nowNanos));
    current = next;
    old.onReplaced();
  }

  /**
   * Returns whether all statements that need more rights than {@code kept} have ended or are
   * revoked. Revokes their mode leases after {@link #DRAIN_NANOS}, or {@code atOnce}.
   */
  boolean drainTo(Rights kept, boolean atOnce, long nowNanos) {
    boolean drained = true;
    for (Ended each : ended) {
      ModeLease modeLease = each.modeLease();
      if (modeLease.isEmpty() || modeLease.isCoveredBy(kept)) {
        continue;
      }
      if (atOnce || nowNanos - each.atNanos() >= DRAIN_NANOS) {
        modeLease.revoke();
      } else {
        drained = false;
      }
    }
    ended.removeIf(each -> each.modeLease().isRevoked());
    return drained;
  }

  /** Revokes the ended mode leases of this routing mode. */
  void revoke(RoutingMode routingMode) {
    ended.stream()
        .map(Ended::modeLease)
        .filter(modeLease -> modeLease.routingMode() == routingMode)
        .forEach(ModeLease::revoke);
  }
}

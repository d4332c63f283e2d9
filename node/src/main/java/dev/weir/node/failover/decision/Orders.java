package dev.weir.node.failover.decision;

import dev.weir.node.failover.overrides.OverrideSet;
import dev.weir.topology.Region;
import java.time.Instant;

/** The operators' overrides that bear on a region's decision. */
public record Orders(boolean evacuated, boolean lost, boolean refugeLost) {

  public static final Orders NONE = new Orders(false, false, false);

  /** Returns the orders in force at {@code now}. */
  public static Orders of(OverrideSet overrides, Region home, Region refuge, Instant now) {
    return new Orders(
        overrides.of(home).filter(override -> override.awayShare(now) > 0).isPresent(),
        overrides.of(home).filter(override -> override.isLost(now)).isPresent(),
        overrides.of(refuge).filter(override -> override.isLost(now)).isPresent());
  }
}

/**
 * Operators' overrides for whole regions: evacuating a region, or declaring it lost.
 *
 * <p>Start at {@link dev.weir.node.failover.overrides.RegionOverrides}. {@link
 * dev.weir.node.failover.overrides.RegionOverride} and {@link
 * dev.weir.node.failover.overrides.OverrideSet} are immutable values that the store and the bridge
 * also use. Everything is thread-safe; only {@link
 * dev.weir.node.failover.overrides.RegionOverrides#applyAndWait} blocks.
 */
@NullMarked
package dev.weir.node.failover.overrides;

import org.jspecify.annotations.NullMarked;

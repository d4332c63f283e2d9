/**
 * Operators' overrides for whole regions: evacuating a region, or declaring it lost.
 *
 * <p>Start at {@link dev.weir.node.store.overrides.RegionOverrides}. {@link
 * dev.weir.node.store.overrides.RegionOverride} and {@link
 * dev.weir.node.store.overrides.OverrideSet} are immutable values that the store and the bridge
 * also use. Everything is thread-safe; only {@link
 * dev.weir.node.store.overrides.RegionOverrides#applyAndWait} blocks.
 */
@NullMarked
package dev.weir.node.store.overrides;

import org.jspecify.annotations.NullMarked;

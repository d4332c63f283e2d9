/**
 * Operators' overrides for whole regions: evacuating a region, or declaring it lost.
 *
 * <p>Start at {@link dev.weir.node.overrides.OrderBook}. {@link dev.weir.node.overrides.Order} and
 * {@link dev.weir.node.overrides.Orders} are immutable values that the store and the bridge also
 * use. Everything is thread-safe; only {@link dev.weir.node.overrides.OrderBook#give} blocks.
 */
@NullMarked
package dev.weir.node.overrides;

import org.jspecify.annotations.NullMarked;

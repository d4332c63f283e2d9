/**
 * Operators' overrides for whole regions: evacuating a region, or declaring it lost.
 *
 * <p>Start at {@link dev.weir.node.orders.OrderBook}. {@link dev.weir.node.orders.Order} and {@link
 * dev.weir.node.orders.Orders} are immutable values that the store and the bridge also use.
 * Everything is thread-safe; only {@link dev.weir.node.orders.OrderBook#give} blocks.
 */
@NullMarked
package dev.weir.node.orders;

import org.jspecify.annotations.NullMarked;

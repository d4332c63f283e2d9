/**
 * Regions, nodes, channels, and the table that assigns ranges of channels to owners.
 *
 * <p>Start at {@link dev.weir.topology.RangeTable}. The package uses no threads, I/O or clocks. All
 * public types except {@link dev.weir.topology.GradualReturn} are immutable.
 */
@NullMarked
package dev.weir.topology;

import org.jspecify.annotations.NullMarked;

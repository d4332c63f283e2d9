/**
 * Declares metrics.
 *
 * <p>Each component has one {@code …Metrics} class that declares its metrics in a {@link
 * dev.weir.node.metrics.MetricGroup} and updates them. Only this package builds Micrometer meters,
 * so the reference page is complete. Meters are thread-safe.
 */
@NullMarked
package dev.weir.node.metrics;

import org.jspecify.annotations.NullMarked;

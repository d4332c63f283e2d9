/**
 * Declares metrics.
 *
 * <p>Each component has one {@code …Metrics} class that declares its metrics in a {@link
 * dev.weir.node.foundation.metrics.MetricGroup} and updates them. Only this package builds
 * Micrometer meters, so the reference page is complete. Meters are thread-safe. {@link
 * dev.weir.node.foundation.metrics.LatencyHistogram} gives the percentiles of the console and the
 * commands.
 */
@NullMarked
package dev.weir.node.foundation.metrics;

import org.jspecify.annotations.NullMarked;

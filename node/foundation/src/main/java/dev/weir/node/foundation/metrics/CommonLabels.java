package dev.weir.node.foundation.metrics;

import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.config.MeterFilter;

/**
 * The labels that every series of a node carries.
 *
 * <p>The shorter names are taken. The driver's {@code node} is a database node, {@code region} is a
 * request's destination, and Prometheus sets {@code home_region} on its targets.
 */
public final class CommonLabels {

  /** The node's id. */
  public static final String NODE = "weir_node";

  /** The node's own region. */
  public static final String REGION = "weir_region";

  private CommonLabels() {}

  /** Returns the filter that adds the labels. */
  public static MeterFilter of(NodeId node, Region region) {
    return MeterFilter.commonTags(Tags.of(NODE, node.name(), REGION, region.name()));
  }
}

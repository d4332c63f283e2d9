package dev.weir.node.ownership;

import dev.weir.node.cluster.ClusterConfig;

/** The configuration of the region's cluster and of range ownership. */
public record OwnershipConfig(ClusterConfig cluster, OwnershipSettings settings) {}

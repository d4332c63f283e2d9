package dev.weir.node.failover.bridge;

import dev.weir.topology.NodeId;
import java.net.InetSocketAddress;

/**
 * A node's CQL endpoint, as published on the bridge.
 *
 * @param datacenter the database's data centre that the endpoint serves
 * @param address resolved
 */
public record EndpointReport(NodeId node, String datacenter, InetSocketAddress address) {}

package dev.weir.node.store.driver;

import java.net.InetSocketAddress;
import java.util.UUID;

/**
 * A database node, as the driver knows it.
 *
 * @param up false if it is down or its state is unknown
 */
public record DatabaseNode(UUID hostId, InetSocketAddress address, String datacenter, boolean up) {}

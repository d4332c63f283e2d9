package dev.weir.node.failover.bridge;

import dev.weir.topology.ChannelId;

/**
 * The read rate of a hot channel.
 *
 * @param readsPerSecond reads from clients; a lower bound
 */
public record HotChannelRate(ChannelId channel, long readsPerSecond) {}

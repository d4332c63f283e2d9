package dev.weir.chaos.sim.cluster;

import java.time.Duration;

/**
 * Settings of the simulated clients.
 *
 * @param perRegion clients per local region
 * @param timeout per request
 * @param suspectAfter see {@link dev.weir.client.ClientConfig.Connecting}
 * @param tries see {@link dev.weir.client.ClientConfig.Limits}
 * @param inFlight see {@link dev.weir.client.ClientConfig.Limits}
 * @param knowOthers whether they have contact points of remote regions
 */
public record ClientPlan(
    int perRegion,
    Duration timeout,
    Duration suspectAfter,
    int tries,
    int inFlight,
    boolean knowOthers) {}

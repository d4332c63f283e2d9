package dev.weir.node;

import dev.weir.messages.HybridClock;
import dev.weir.messages.Ticker;
import dev.weir.node.overrides.RegionOverrides;
import dev.weir.node.store.Store;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * What a node's rooms are built on.
 *
 * @param regionClients to the other regions
 * @param orders what operators have ordered of whole regions
 */
record PipelineDependencies(
    NodePlatform nodePlatform,
    Membership membership,
    RegionClients regionClients,
    RegionOverrides orders,
    HybridClock clock) {

  Store store() {
    return nodePlatform.store();
  }

  Ticker ticker() {
    return nodePlatform.ticker();
  }

  MeterRegistry registry() {
    return nodePlatform.registry();
  }
}

package dev.weir.node;

import dev.weir.messages.RequestHandler;
import dev.weir.node.failover.RegionTarget;
import dev.weir.topology.Region;
import java.util.function.BooleanSupplier;

/**
 * This node's own region as a target.
 *
 * @param reachable whether a connection to the database stands; quick
 */
record LocalRegionHandler(Region region, RequestHandler handler, BooleanSupplier reachable)
    implements RegionTarget {

  @Override
  public boolean isReachable() {
    return reachable.getAsBoolean();
  }
}

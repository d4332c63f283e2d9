/**
 * A model of cluster membership: delayed views and a shared map whose copies can be stale.
 *
 * <p>Start at {@link dev.weir.chaos.sim.members.RegionGroup}. Single-threaded and non-blocking.
 */
@NullMarked
package dev.weir.chaos.sim.members;

import org.jspecify.annotations.NullMarked;

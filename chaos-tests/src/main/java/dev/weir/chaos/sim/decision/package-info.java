/**
 * Runs the production code of the region's decision against models of breakers, statements and the
 * refuge. It has faults and a clock of its own, because simulated nodes have no CQL endpoint.
 *
 * <p>Start at {@link dev.weir.chaos.sim.decision.DecisionRun}. One thread runs everything.
 */
@NullMarked
package dev.weir.chaos.sim.decision;

import org.jspecify.annotations.NullMarked;

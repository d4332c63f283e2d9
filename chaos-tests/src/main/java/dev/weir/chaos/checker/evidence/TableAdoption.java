package dev.weir.chaos.checker.evidence;

import dev.weir.topology.Epoch;

/**
 * A node adopted a range table (I10). Report each incarnation's adoptions in time order.
 *
 * @param incarnation identifies one start of one node
 */
public record TableAdoption(long incarnation, Epoch epoch, long nanos) implements Observation {}

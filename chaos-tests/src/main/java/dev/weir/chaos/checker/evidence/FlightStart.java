package dev.weir.chaos.checker.evidence;

import dev.weir.topology.Epoch;

/**
 * A node started a flight as the channel's owner (I10).
 *
 * @param incarnation identifies one start of one node
 * @param epoch the epoch of the table that made it the owner
 */
public record FlightStart(long incarnation, Epoch epoch, long nanos) implements Observation {}

package dev.weir.node.coalesce;

/**
 * The circumstances in which a read joins or leads a flight.
 *
 * @param nanos the ticker's time
 * @param here whether this node must serve the read, regardless of the range table
 * @param shares whether the read accepts part of a larger answer
 * @param crossRegion whether the session has seen a remote region, so local replicas may not
 *     suffice
 * @param regional whether a remote region sent the read, which lowers its flight's priority
 */
record JoinContext(
    long nanos, boolean here, boolean shares, boolean crossRegion, boolean regional) {

  /** A copy for a read that joins only flights of an identical request. */
  JoinContext alone() {
    return new JoinContext(nanos, here, false, crossRegion, regional);
  }
}

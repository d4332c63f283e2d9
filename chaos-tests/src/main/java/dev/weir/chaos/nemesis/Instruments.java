package dev.weir.chaos.nemesis;

import dev.weir.chaos.hostfaults.WallClock;
import dev.weir.topology.NodeId;
import java.util.Optional;

/**
 * Fault injection tools that must exist before the nodes start.
 *
 * @param database the proxy between eu's nodes and their database
 * @param certificates the authority that signs the nodes' certificates
 * @param clock the clock of {@link #MISTIMED}; empty without libfaketime
 */
public record Instruments(
    DatabaseProxy database, Certificates certificates, Optional<WallClock> clock) {

  /** The node whose clock can be shifted. */
  public static final NodeId MISTIMED = new NodeId("eu-2");
}

package dev.weir.node.ownership;

import dev.weir.topology.Epoch;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import java.util.Optional;
import java.util.UUID;

/**
 * The record that a node publishes about itself in the shared map.
 *
 * @param incarnation its address in cluster views; changes with each start
 * @param admin where operators reach it
 * @param weight its share of the ranges, relative to other members
 * @param seen the newest epoch that it has seen; set when the map may have lost that table
 * @param cutOff whether it is isolated from the database and therefore gives its ranges away
 */
public record NodeCard(
    UUID incarnation,
    Member member,
    NodeAddress admin,
    int weight,
    Phase phase,
    Optional<Epoch> seen,
    boolean cutOff) {

  /** Creates the record of a node that reaches the database. */
  public NodeCard(
      UUID incarnation,
      Member member,
      NodeAddress admin,
      int weight,
      Phase phase,
      Optional<Epoch> seen) {
    this(incarnation, member, admin, weight, phase, seen, false);
  }

  NodeCard in(Phase next) {
    return new NodeCard(incarnation, member, admin, weight, next, seen, cutOff);
  }

  NodeCard having(Epoch epoch) {
    return new NodeCard(incarnation, member, admin, weight, phase, Optional.of(epoch), cutOff);
  }

  NodeCard cutOff(boolean now) {
    return new NodeCard(incarnation, member, admin, weight, phase, seen, now);
  }
}

package dev.weir.node.admin;

import java.util.List;
import java.util.Optional;

/**
 * Where a node with {@code cql.failover: auto} or {@code region} runs {@code LOCAL_*} statements.
 *
 * @param stance the routing mode: {@code home}, {@code waiting}, {@code away}, {@code both} or
 *     {@code fallback}
 * @param conditions where lightweight transactions run: {@code home} (the local region), {@code
 *     refuge} (the failover region) or {@code nowhere}
 * @param behind whether the region needs a catch-up or a repair
 * @param outage the number for {@code --repaired}; empty while a node is away
 * @param problem why the node cannot read the claims, which are then out of date
 * @param callers what the callers of both ports see, in words
 * @param next what an operator has to do
 * @param catchUp its progress in words; empty unless this node runs it
 */
public record DecisionView(
    String refuge,
    String stance,
    String conditions,
    boolean behind,
    Optional<Integer> outage,
    Optional<String> problem,
    List<Holder> claims,
    String callers,
    List<Step> next,
    Optional<String> catchUp) {

  /**
   * One node's claim.
   *
   * @param present whether the responding node sees that node in the region's cluster
   */
  public record Holder(String node, String stance, String conditions, boolean present) {}

  /** A task for an operator, under the name of its rule of advice. */
  public record Step(String rule, String subject, String cause, String command) {}

  public DecisionView {
    claims = List.copyOf(claims);
    next = List.copyOf(next);
  }
}

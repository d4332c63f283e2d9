package dev.weir.node.server.admin;

import java.util.Optional;

/**
 * The drivers' connections at one node's CQL endpoint.
 *
 * @param limit the value of {@code cql.connections} in force
 */
public record DriversView(int connections, int limit) {

  private static final double NEARLY_FULL = 0.8;

  /** Says that the node refuses drivers, or soon will. */
  public Optional<String> warning(String node) {
    return connections < NEARLY_FULL * limit
        ? Optional.empty()
        : Optional.of(
            "%s has %,d of at most %,d driver connections, and %s further drivers"
                .formatted(
                    node,
                    connections,
                    limit,
                    connections < limit ? "will soon refuse" : "refuses"));
  }
}

package dev.weir.node.copy.rows;

import java.util.Optional;

/**
 * What the operator has decided for one table. Without a rule, nothing gets a guessed TTL.
 *
 * @param elementTtl for the elements of collections, if the source does not return theirs
 * @param rowTtl for the marker of a row that has no cell without a TTL
 * @param overwrites whether the target's own rows may be overwritten and deleted
 */
public record TableRules(Optional<Ttl> elementTtl, Optional<Ttl> rowTtl, boolean overwrites) {

  /** The TTL to write where the source does not return the real one. */
  public enum Ttl {
    /** No expiry. */
    NONE,
    /** The table's default TTL, from the moment of the read. */
    DEFAULT,
    /** That of the row's longest-lived cell with a known TTL; without one, as {@link #DEFAULT}. */
    CELLS
  }
}

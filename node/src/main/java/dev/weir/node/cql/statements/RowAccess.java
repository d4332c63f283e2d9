package dev.weir.node.cql.statements;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rows and columns that one SELECT, INSERT, UPDATE or DELETE names.
 *
 * @param table {@code keyspace.table}
 * @param fixed the columns that are inserted, or restricted by {@code =} or {@code IN}
 * @param assigned the columns that are written or deleted
 * @param replacements what an UPDATE or DELETE puts in place of cells; null where it removes them
 * @param assignsUnknown whether it may write other columns too, as {@code INSERT JSON} does
 * @param deterministic false if it has a condition, or calls a function not known to be pure
 */
public record RowAccess(
    String table,
    Map<String, Term> fixed,
    Map<String, Term> assigned,
    List<Term> replacements,
    boolean assignsUnknown,
    boolean deterministic) {

  /**
   * Reads a statement, or each statement of a textual batch.
   *
   * @param keyspace the connection's keyspace; may be empty
   * @return empty if the text is not understood
   */
  public static Optional<List<RowAccess>> of(String text, String keyspace) {
    return new RowAccessParser(text, keyspace).parse();
  }
}

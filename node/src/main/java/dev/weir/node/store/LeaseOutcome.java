package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import java.util.Optional;

/**
 * The result of a lightweight transaction on a lease.
 *
 * @param current the conflicting row; empty if the change was applied or no row exists
 */
public record LeaseOutcome(boolean applied, Optional<LeaseRow> current) {

  static LeaseOutcome of(AsyncResultSet result) {
    // The driver cannot report this once the row is consumed.
    boolean applied = result.wasApplied();
    Row row = result.one();
    if (applied || row == null || !row.getColumnDefinitions().contains("holder")) {
      return new LeaseOutcome(applied, Optional.empty());
    }
    return new LeaseOutcome(false, LeaseRow.of(row));
  }
}

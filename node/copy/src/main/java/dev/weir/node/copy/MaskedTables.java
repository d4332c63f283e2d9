package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the tables with masked columns. The driver's metadata lacks masks, so this class asks the
 * database each time.
 */
final class MaskedTables {
  private static final int FIRST_RELEASE = 5;
  private static final String MASKS =
      "SELECT keyspace_name, table_name FROM system_schema.column_masks";

  private MaskedTables() {}

  /** Returns each as {@code keyspace.table}. Blocks. */
  static Set<String> in(CqlSession database) {
    if (!mayHaveMasks(database)) {
      return Set.of();
    }
    try {
      Set<String> tables = new HashSet<>();
      for (Row mask : database.execute(TargetChecks.statement(MASKS))) {
        tables.add(mask.getString(0) + "." + mask.getString(1));
      }
      return tables;
    } catch (InvalidQueryException _) {
      // The coordinator's release has no masks.
      return Set.of();
    }
  }

  /** Spares ScyllaDB and older releases of Cassandra a failing query each second. */
  private static boolean mayHaveMasks(CqlSession database) {
    return database.getMetadata().getNodes().values().stream()
        .map(node -> node.getCassandraVersion())
        .anyMatch(release -> release == null || release.getMajor() >= FIRST_RELEASE);
  }
}

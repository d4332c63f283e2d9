package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.TableShape;

/**
 * A table's estimated size, which decides into how many token ranges a copy divides the table. A
 * sample gives the size while partitions are small. Otherwise the source's statistics do, which
 * lack the rows that are not yet on disk.
 *
 * @param readSeconds how long one reader would take at the sample's speed
 * @param isFromStatistics whether the sample alone could not give the size
 */
record TableEstimate(long rows, long bytes, double readSeconds, boolean isFromStatistics) {

  static final TableEstimate UNKNOWN = new TableEstimate(0, 0, 0, false);

  /** Small tables get this many ranges too, so that nodes share them and progress shows. */
  static final int MIN_RANGES = 32;

  /** Many small tables share this many ranges, because each range costs compare-and-sets. */
  private static final int SHARED_MIN_RANGES = 64;

  /** The limit for a whole copy. Beyond 256 TB, ranges grow instead. */
  static final int MAX_RANGES = 1 << 22;

  /** Fewer partitions say little about the density of the ring. */
  private static final int MIN_PARTITIONS = 100;

  /** Assumed if no row could be read. */
  private static final int USUAL_ROW_BYTES = 100;

  private static final double RING = Math.pow(2, Long.SIZE);

  /** Returns the number of ranges for one of {@code tables} tables. */
  int ranges(long rangeBytes, int tables) {
    int fewest = Math.clamp(SHARED_MIN_RANGES / tables, 1, MIN_RANGES);
    return Math.clamp(Math.ceilDiv(bytes, rangeBytes), fewest, MAX_RANGES / tables);
  }

  /** Extrapolates a sample to the whole table. Blocks if it needs the source's statistics. */
  static TableEstimate of(CqlTable table, TableSample sample) {
    double rowBytes =
        sample.rows == 0 ? USUAL_ROW_BYTES : Math.max(1.0, (double) sample.bytes / sample.rows);
    double rows = sample.tokens == 0 ? sample.rows : sample.rows * (RING / sample.tokens);
    boolean needsStatistics = !sample.complete && sample.partitions.size() < MIN_PARTITIONS;
    if (needsStatistics) {
      rows = Math.max(rows, storedBytes(table.session(), table.shape()) / rowBytes);
    }
    double seconds = sample.rows == 0 ? 0 : rows / sample.rows * sample.readNanos / 1e9;
    return new TableEstimate(
        Math.round(rows), Math.round(rows * rowBytes), seconds, needsStatistics);
  }

  /**
   * Estimates the table's bytes by extrapolating one database node's {@code system.size_estimates}
   * to the whole ring; 0 if unknown.
   */
  private static double storedBytes(CqlSession source, TableShape table) {
    String cql =
        "SELECT range_start, range_end, partitions_count, mean_partition_size"
            + " FROM system.size_estimates WHERE keyspace_name = ? AND table_name = ?";
    double bytes = 0;
    double tokens = 0;
    try {
      for (Row row : source.execute(TargetChecks.statement(cql, table.keyspace(), table.name()))) {
        double width = token(row, "range_end") - token(row, "range_start");
        tokens += width > 0 ? width : width + RING;
        bytes += (double) row.getLong("partitions_count") * row.getLong("mean_partition_size");
      }
    } catch (DriverException | NumberFormatException _) {
      // Some databases keep no such statistics.
      return 0;
    }
    return tokens == 0 ? 0 : bytes * (RING / tokens);
  }

  private static double token(Row row, String column) {
    return Double.parseDouble(String.valueOf(row.getString(column)));
  }
}

package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.copy.state.Plan;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * A table's size. A sample tells it while partitions are small. Otherwise the source's statistics
 * do, which lack the rows that are not yet on disk.
 *
 * @param readSeconds how long one reader would take at the sample's speed
 */
record TableEstimate(long rows, long bytes, double readSeconds) {

  /** Small tables get this many ranges too, so that nodes share them and progress shows. */
  static final int MIN_RANGES = 32;

  /** The limit for a whole copy. Beyond 256 TB, ranges grow instead. */
  static final int MAX_RANGES = 1 << 22;

  private static final int PROBES = 8;
  private static final int PROBE_ROWS = 2_000;
  private static final int PAGE_ROWS = 250;
  private static final long PROBE_BYTES = 8 << 20;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(2);

  /** Fewer partitions say little about the density of the ring. */
  private static final int MIN_PARTITIONS = 100;

  /** Assumed if no row could be read. */
  private static final int USUAL_ROW_BYTES = 100;

  private static final double RING = Math.pow(2, Long.SIZE);

  /** Returns the number of ranges for one of {@code tables} tables. */
  int ranges(long rangeBytes, int tables) {
    return Math.clamp(Math.ceilDiv(bytes, rangeBytes), MIN_RANGES, MAX_RANGES / tables);
  }

  /** Reads the sample and the statistics. Blocks. */
  static TableEstimate of(CqlSession source, TableShape table, LongSupplier nanos) {
    Sample sample = new Sample(source, table, nanos);
    for (int probe = 0; probe < PROBES; probe++) {
      sample.probe(Plan.part(probe, PROBES));
    }
    double rowBytes =
        sample.rows == 0 ? USUAL_ROW_BYTES : Math.max(1.0, (double) sample.bytes / sample.rows);
    double rows = sample.tokens == 0 ? 0 : sample.rows * (RING / sample.tokens);
    if (!sample.complete && sample.partitions.size() < MIN_PARTITIONS) {
      rows = Math.max(rows, storedBytes(source, table) / rowBytes);
    }
    double seconds = sample.rows == 0 ? 0 : rows / sample.rows * sample.readNanos / 1e9;
    return new TableEstimate(Math.round(rows), Math.round(rows * rowBytes), seconds);
  }

  /** A database node reports only its own ranges, which stand for the whole ring. */
  private static double storedBytes(CqlSession source, TableShape table) {
    String cql =
        "SELECT range_start, range_end, partitions_count, mean_partition_size"
            + " FROM system.size_estimates WHERE keyspace_name = ? AND table_name = ?";
    double bytes = 0;
    double tokens = 0;
    try {
      for (Row row : source.execute(cql, table.keyspace(), table.name())) {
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

  /** The first rows of some parts of the ring. */
  private static final class Sample {
    private final CqlSession source;
    private final LongSupplier nanos;
    private final String cql;
    private final Set<Long> partitions = new HashSet<>();
    private long rows;
    private long bytes;
    private long readNanos;
    private double tokens;
    private boolean complete = true;

    Sample(CqlSession source, TableShape table, LongSupplier nanos) {
      this.source = source;
      this.nanos = nanos;
      String token = "token(" + names(table.partitionKey()) + ")";
      this.cql =
          "SELECT %s, %s FROM %s WHERE %s > ? AND %s <= ?"
              .formatted(token, names(table.columns()), table.quoted(), token, token);
    }

    private static String names(List<Column> columns) {
      return columns.stream().map(Column::quoted).collect(Collectors.joining(", "));
    }

    void probe(TokenRange range) {
      long began = nanos.getAsLong();
      long rowLimit = rows + PROBE_ROWS;
      long byteLimit = bytes + PROBE_BYTES;
      long reached = range.after();
      boolean whole = true;
      try {
        for (Row row : source.execute(statement(range))) {
          reached = add(row);
          if (rows >= rowLimit || bytes >= byteLimit) {
            whole = false;
            break;
          }
        }
        readNanos += nanos.getAsLong() - began;
      } catch (DriverException _) {
        // The copy itself splits what cannot be read, and reports the rest.
        whole = false;
      }
      complete &= whole;
      tokens += (double) ((whole ? range.upTo() : reached) - range.after());
    }

    private SimpleStatement statement(TokenRange range) {
      return SimpleStatement.newInstance(cql, range.after(), range.upTo())
          .setPageSize(PAGE_ROWS)
          .setTimeout(PAGE_TIMEOUT);
    }

    /** Counts a row, and returns its token. */
    private long add(Row row) {
      rows++;
      for (int column = 1; column < row.size(); column++) {
        ByteBuffer value = row.getBytesUnsafe(column);
        bytes += value == null ? 0 : value.remaining();
      }
      partitions.add(row.getLong(0));
      return row.getLong(0);
    }
  }
}

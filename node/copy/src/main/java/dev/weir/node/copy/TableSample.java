package dev.weir.node.copy;

import static java.util.stream.Collectors.joining;

import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.Column.Role;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.copy.state.Plan;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Samples a table for {@code weir copy plan}, to estimate its size and to find TTLs that CQL cannot
 * read. It reads the first rows of a few token ranges. Unlike the copy's scans, it gives up at the
 * first failure in a part, because the operator waits for it.
 */
final class TableSample {

  private static final int PROBES = 8;
  private static final int FEWEST_PROBES = 2;
  private static final int PROBE_ROWS = 2_000;
  private static final int FEWEST_PROBE_ROWS = 128;
  private static final long PROBE_BYTES = 8 << 20;

  /** Up to this many tables get a full sample each. More tables share that much. */
  private static final int FULL_SAMPLES = 16;

  /** The database limits a page by rows, so pages start at one row and grow up to this size. */
  private static final long PAGE_BYTES = 1 << 20;

  private static final int MAX_PAGE_ROWS = 250;
  private static final int PAGE_GROWTH = 4;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(3);

  final Set<Long> partitions = new HashSet<>();
  final LongSummaryStatistics writeMicros = new LongSummaryStatistics();
  long rows;
  long bytes;
  long readNanos;

  /** How much of the ring the rows come from. */
  double tokens;

  /** Whether the sample is the whole table. */
  boolean complete = true;

  /**
   * The rows in which no cell is known to be without a TTL. Their row markers may expire too, and
   * CQL cannot read a marker's TTL.
   */
  long doubtfulRows;

  /** The elements whose TTL the source does not return. */
  long untimedElements;

  Optional<String> failure = Optional.empty();

  private final CqlTable table;
  private final TableShape shape;
  private final Optional<TableRules.Ttl> elementTtl;
  private final LongSupplier nanos;
  private final String cql;

  TableSample(CqlTable table, TableRules rules, LongSupplier nanos) {
    this.table = table;
    this.shape = table.shape();
    this.elementTtl = rules.elementTtl();
    this.nanos = nanos;
    String token =
        shape.partitionKey().stream().map(Column::quoted).collect(joining(", ", "token(", ")"));
    String values = shape.columns().stream().map(Column::quoted).collect(joining(", "));
    String times =
        shape.columns().stream()
            .filter(Column::timed)
            .map(column -> ", WRITETIME(%1$s), TTL(%1$s)".formatted(column.quoted()))
            .collect(joining());
    this.cql =
        "SELECT %s, %s%s FROM %s WHERE %s > ? AND %s <= ?"
            .formatted(values, token, times, shape.quoted(), token, token);
  }

  /**
   * Reads the sample of one of {@code tables} tables. No page starts after the deadline. Blocks.
   */
  void read(int tables, long deadlineNanos) {
    int probes = Math.clamp(PROBES * FULL_SAMPLES / tables, FEWEST_PROBES, PROBES);
    int probeRows = Math.clamp(PROBE_ROWS * FULL_SAMPLES / tables, FEWEST_PROBE_ROWS, PROBE_ROWS);
    for (int probe = 0; probe < probes; probe++) {
      probe(Plan.part(probe, probes), rows + probeRows, deadlineNanos);
    }
  }

  private void probe(TokenRange range, long rowLimit, long deadlineNanos) {
    long began = nanos.getAsLong();
    long byteLimit = bytes + PROBE_BYTES;
    long reached = range.after();
    boolean whole = false;
    SimpleStatement next =
        SimpleStatement.newInstance(cql, range.after(), range.upTo())
            .setPageSize(1)
            .setTimeout(PAGE_TIMEOUT);
    try {
      while (!whole && rows < rowLimit && bytes < byteLimit && isInTime(deadlineNanos)) {
        ResultSet page = table.session().execute(next);
        ByteBuffer position = page.getExecutionInfo().getPagingState();
        int pageRows = page.getAvailableWithoutFetching();
        long before = bytes;
        for (int i = 0; i < pageRows; i++) {
          reached = add(page.iterator().next());
        }
        long fitting = PAGE_BYTES * pageRows / Math.max(1, bytes - before);
        int most = Math.min(next.getPageSize() * PAGE_GROWTH, MAX_PAGE_ROWS);
        next = next.setPagingState(position).setPageSize(Math.clamp(fitting, 1, most));
        whole = position == null;
      }
      readNanos += nanos.getAsLong() - began;
    } catch (DriverException e) {
      failure = Optional.of(Problems.describe(e));
    }
    complete &= whole;
    tokens += (double) (whole ? range.upTo() : reached) - (double) range.after();
  }

  private boolean isInTime(long deadlineNanos) {
    boolean inTime = nanos.getAsLong() - deadlineNanos < 0;
    if (!inTime && failure.isEmpty()) {
      failure = Optional.of("the source was too slow");
    }
    return inTime;
  }

  /** Counts a row, and returns its token. */
  private long add(Row row) {
    rows++;
    int tokenAt = shape.columns().size();
    int timesAt = tokenAt + 1;
    long untimedBefore = untimedElements;
    Lifetimes cells = new Lifetimes();
    for (Column column : shape.columns()) {
      ByteBuffer value = row.getBytesUnsafe(column.index());
      bytes += value == null ? 0 : value.remaining();
      if (column.timed()) {
        addTimes(row, column, timesAt, cells);
        timesAt += 2;
      } else if (value != null && column.hidesTimes() && column.role() == Role.REGULAR) {
        untimedElements += elements(column, value);
      }
    }
    boolean hasMarker = !shape.has(Kind.COUNTER) && !row.isNull(shape.primaryKey().size() - 1);
    boolean lasts = cells.lasting || (untimedElements > untimedBefore && untimedLast(cells));
    doubtfulRows += hasMarker && !lasts ? 1 : 0;
    partitions.add(row.getLong(tokenAt));
    return row.getLong(tokenAt);
  }

  private void addTimes(Row row, Column column, int at, Lifetimes cells) {
    List<? extends @Nullable Long> written = times(row, column, at, Long.class);
    List<? extends @Nullable Integer> ttls = times(row, column, at + 1, Integer.class);
    for (int i = 0; i < written.size(); i++) {
      Long micros = written.get(i);
      if (micros != null) {
        writeMicros.accept(micros);
        boolean expires = i < ttls.size() && ttls.get(i) != null;
        cells.lasting |= column.role() == Role.REGULAR && !expires;
        cells.expiring |= column.role() == Role.REGULAR && expires;
      }
    }
  }

  private static <T> List<T> times(Row row, Column column, int at, Class<T> type) {
    List<T> times =
        column.kind().hasElements()
            ? row.getList(at, type)
            : Collections.singletonList(row.get(at, type));
    return times == null ? List.of() : times;
  }

  private static int elements(Column column, ByteBuffer value) {
    return switch (column.kind()) {
      case SET, MAP, LIST -> value.hasRemaining() ? value.getInt(value.position()) : 0;
      case FIELDS -> column.quotedFields().size();
      case SCALAR, COUNTER -> 1;
    };
  }

  /**
   * Whether {@code element-ttl} gives no TTL to the elements of a row whose other cells all have
   * one.
   */
  private boolean untimedLast(Lifetimes cells) {
    return elementTtl
        .map(rule ->
            switch (rule) {
              case NONE -> true;
              case DEFAULT -> shape.defaultTtl() == 0;
              case CELLS -> shape.defaultTtl() == 0 && !cells.expiring;
            })
        .orElse(false);
  }

  /** Whether a row has cells with a TTL, and cells without one. */
  private static final class Lifetimes {
    boolean lasting;
    boolean expiring;
  }
}

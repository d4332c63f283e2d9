package dev.weir.node.copy.rows.transfer;

import static java.util.Comparator.comparingLong;
import static java.util.concurrent.TimeUnit.MICROSECONDS;

import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.read.Cell;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.copy.rows.transfer.RowDifference.Mismatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Chooses the writes for a row, and their times.
 *
 * <p>A cell is written, and deleted, at its own write time. So a live write that is newer wins,
 * whether it reaches the target before or after. Where no read tells the time, the writer takes one
 * that is older than any write that the read can have missed.
 */
final class RowWriter {
  /** Older than every write of the application. */
  private static final long OLDEST_TIME = 1;

  /** Covers the clock skew of the application, and the time that its write is under way. */
  static final Duration MARGIN = Duration.ofSeconds(5);

  private static final int MAX_TTL_SECONDS = 20 * 365 * 24 * 60 * 60;

  /** Cells of one time beyond this size go into another statement. */
  private static final int MAX_STATEMENT_BYTES = 32 * 1024;

  /** Among cells of one write time, the longest lived comes first. */
  private static final Comparator<Cell> OLDEST_FIRST =
      comparingLong(Cell::writeTime).thenComparing(comparingLong(Cell::expiry).reversed());

  /** The times of a write. */
  private record Stamp(long writeTime, long expiry) {
    boolean isOf(Cell cell) {
      return cell.writeTime() == writeTime && cell.expiry() == expiry;
    }
  }

  private final TableShape target;
  private final List<Column> lists;
  private final boolean hasCounters;
  private final WriteStatements statements;
  private final WriteBatches batches;
  private final CopyClock clock;

  RowWriter(TableShape target, WriteStatements statements, WriteBatches batches, CopyClock clock) {
    this.target = target;
    this.lists = target.columns().stream().filter(c -> c.kind() == Kind.LIST).toList();
    this.hasCounters = target.has(Kind.COUNTER);
    this.statements = statements;
    this.batches = batches;
    this.clock = clock;
  }

  /** Writes a row without reading the target. A repetition changes nothing. Not for counters. */
  void copy(TableRow row) {
    List<Cell> cells = row.cells();
    Stamp marker = marker(row, cells, OLDEST_TIME);
    cells.replaceAll(cell -> timed(cell, marker.writeTime(), marker));
    for (Column list : lists) {
      List<Cell> elements = of(list, cells);
      replaceList(row, list, elements, elements);
    }
    write(row, cells, marker, !row.isStatic());
  }

  /**
   * Writes what makes the target's row equal to the source's.
   *
   * @param isSecondRound whether a marker at the oldest time has been tried
   */
  void mend(RowDifference difference, boolean isSecondRound) {
    TableRow row = difference.row();
    TableRow source = difference.source();
    boolean isBareKey = difference.mismatches().isEmpty();
    long guessedTime = isBareKey && !isSecondRound ? OLDEST_TIME : shortlyBefore(row);
    if (source == null && !row.isStatic()) {
      long newest =
          row.cells().stream()
              .mapToLong(cell -> cell.isTimed() ? cell.writeTime() : guessedTime)
              .max()
              .orElse(guessedTime);
      send(row, statements.deleteRow(row, newest));
      return;
    }
    Stamp marker = marker(row, source == null ? List.of() : source.cells(), guessedTime);
    List<Cell> missing = new ArrayList<>();
    List<Cell> extra = new ArrayList<>();
    for (Mismatch mismatch : difference.mismatches()) {
      Cell wanted = mismatch.source();
      if (wanted == null) {
        extra.add(timed(mismatch.either(), guessedTime, marker));
      } else {
        missing.add(timed(hasCounters ? increment(mismatch) : wanted, guessedTime, marker));
      }
    }
    for (Cell cell : extra) {
      if (cell.column().kind() != Kind.LIST) {
        send(row, statements.deleteCell(row, cell, cell.writeTime()));
      }
    }
    for (Column list : lists) {
      replaceList(row, list, of(list, extra), of(list, missing));
    }
    boolean needsMarker = difference.target() == null || missing.stream().anyMatch(marker::isOf);
    write(row, missing, marker, needsMarker && !row.isStatic() && !hasCounters);
  }

  /** No read tells the times of a row's marker. The oldest cell most likely came with it. */
  private Stamp marker(TableRow row, List<Cell> cells, long guessedTime) {
    Cell oldest = null;
    for (Cell cell : cells) {
      if (cell.isTimed() && (oldest == null || OLDEST_FIRST.compare(cell, oldest) < 0)) {
        oldest = cell;
      }
    }
    if (oldest != null) {
      return new Stamp(oldest.writeTime(), oldest.expiry());
    }
    long byDefault = MICROSECONDS.toSeconds(row.readAt()) + target.defaultTtl();
    return new Stamp(guessedTime, target.defaultTtl() == 0 ? Cell.NEVER : byDefault);
  }

  /** Writes the cells outside of lists, with one statement for each time. */
  private void write(TableRow row, List<Cell> cells, Stamp marker, boolean withMarker) {
    List<Cell> inserted = new ArrayList<>(cells.size());
    List<Cell> updated = new ArrayList<>();
    for (Cell cell : cells) {
      Kind kind = cell.column().kind();
      if (withMarker && kind == Kind.SCALAR && marker.isOf(cell)) {
        inserted.add(cell);
      } else if (kind != Kind.LIST) {
        updated.add(cell);
      }
    }
    if (withMarker) {
      send(row, statements.insert(row, inserted, marker.writeTime(), ttl(marker.expiry())));
    }
    updated.sort(OLDEST_FIRST);
    forEachRun(
        updated,
        run -> {
          Cell first = run.getFirst();
          send(row, statements.update(row, run, first.writeTime(), ttl(first.expiry())));
        });
  }

  /**
   * Appending twice gives duplicates even at one write time, so the same batch removes the old
   * elements first.
   */
  private void replaceList(TableRow row, Column list, List<Cell> old, List<Cell> elements) {
    if (old.isEmpty() && elements.isEmpty()) {
      return;
    }
    List<Write> writes = new ArrayList<>();
    if (list.timed()) {
      old.stream()
          .max(comparingLong(Cell::writeTime))
          .ifPresent(newest -> writes.add(statements.remove(row, old, newest.writeTime())));
      forEachRun(elements, run -> writes.add(append(row, run, run.getFirst().writeTime())));
    } else {
      // ScyllaDB orders elements by their write times, so each run needs a new and later one.
      long cleared = shortlyBefore(row);
      writes.add(statements.deleteColumn(row, list, cleared));
      forEachRun(elements, run -> writes.add(append(row, run, cleared + writes.size())));
    }
    batches.add(row.token(), writes, false);
  }

  private Write append(TableRow row, List<Cell> run, long writeTime) {
    return statements.append(row, run, writeTime, ttl(run.getFirst().expiry()));
  }

  private void send(TableRow row, Write write) {
    batches.add(row.token(), List.of(write), !hasCounters);
  }

  /** A TTL of 0 is sent too, because it overrides the table's default. */
  private int ttl(long expiry) {
    return expiry == Cell.NEVER ? 0 : Math.clamp(expiry - clock.seconds(), 1, MAX_TTL_SECONDS);
  }

  /** Passes on the neighbouring cells that have the same times. */
  private static void forEachRun(List<Cell> cells, Consumer<List<Cell>> onRun) {
    int from = 0;
    long bytes = 0;
    for (int to = 1; to <= cells.size(); to++) {
      Cell last = cells.get(to - 1);
      bytes += Long.BYTES + last.path().remaining() + last.value().remaining();
      if (to == cells.size()
          || bytes >= MAX_STATEMENT_BYTES
          || OLDEST_FIRST.compare(last, cells.get(to)) != 0) {
        onRun.accept(cells.subList(from, to));
        from = to;
        bytes = 0;
      }
    }
  }

  private static Cell timed(Cell cell, long guessedTime, Stamp marker) {
    return cell.isTimed() ? cell : cell.at(guessedTime, marker.expiry());
  }

  private static Cell increment(Mismatch counters) {
    Cell wanted = counters.either();
    Cell found = counters.target();
    long amount = count(wanted) - (found == null ? 0 : count(found));
    ByteBuffer value = ByteBuffer.allocate(Long.BYTES).putLong(0, amount);
    return new Cell(wanted.column(), wanted.path(), value, Cell.UNKNOWN, Cell.NEVER);
  }

  private static long count(Cell counter) {
    return counter.value().getLong(counter.value().position());
  }

  private static List<Cell> of(Column column, List<Cell> cells) {
    return cells.stream().filter(cell -> cell.column().index() == column.index()).toList();
  }

  private static long shortlyBefore(TableRow read) {
    return read.readAt() - MICROSECONDS.convert(MARGIN);
  }
}

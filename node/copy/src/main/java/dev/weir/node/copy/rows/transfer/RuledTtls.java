package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.rows.TableRules.Ttl;
import dev.weir.node.copy.rows.read.Cell;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.SchemaComparison;
import dev.weir.node.copy.rows.schema.TableShape;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Supplies the TTLs that CQL cannot read from the source: those of row markers and, in some
 * databases, of collection elements. They come from the operator's {@code row-ttl} and {@code
 * element-ttl}. Thread-safe.
 */
final class RuledTtls {
  private final TableShape source;
  private final TableRules rules;
  private final boolean hasElements;
  private final boolean hasRuledMarkers;

  RuledTtls(TableShape source, TableRules rules) {
    this.source = source;
    this.rules = rules;
    this.hasElements = source.columns().stream().anyMatch(Column::hidesTimes);
    this.hasRuledMarkers = rules.rowTtl().isPresent() && !source.has(Kind.COUNTER);
  }

  /** Whether the table has elements whose times the source does not return. */
  boolean hasElements() {
    return hasElements;
  }

  /** Whether the source hides the times of a column, which may be the target's. */
  boolean isRuled(Column column) {
    return source.columns().get(column.index()).hidesTimes();
  }

  /** The expiry of a row's cells that have no times. */
  long ofElements(TableRow row, List<Cell> cells) {
    return hasElements ? expiry(rules.elementTtl().orElseThrow(), row, cells) : Cell.NEVER;
  }

  /** The expiry of a row's marker; empty if it needs a rule that the file lacks. */
  OptionalLong ofMarker(TableRow row, List<Cell> cells) {
    if (hasLastingCell(row, cells)) {
      return OptionalLong.of(Cell.NEVER);
    }
    return rules.rowTtl().isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(expiry(rules.rowTtl().get(), row, cells));
  }

  /** Counts a row's elements, and its marker, if their TTLs stem from a rule. */
  long guessed(TableRow row) {
    return hasElements || hasRuledMarkers ? guessed(row, row.cells()) : 0;
  }

  long guessed(TableRow row, List<Cell> cells) {
    long elements = hasElements ? cells.stream().filter(cell -> !cell.isTimed()).count() : 0;
    return hasRuledMarkers && !row.isStatic() && !hasLastingCell(row, cells)
        ? elements + 1
        : elements;
  }

  /** Tells the operator why a row is not written. */
  String refusal(TableRow row) {
    return ("the row %s has no lasting cell, and no read tells its own TTL; set row-ttl for %s.%s"
            + " to %s, and run weir copy plan FILE")
        .formatted(
            DifferenceText.of(source, row.key()),
            source.keyspace(),
            source.name(),
            SchemaComparison.CHOICES);
  }

  private boolean hasLastingCell(TableRow row, List<Cell> cells) {
    boolean hasUntimed = false;
    for (Cell cell : cells) {
      if (!cell.isTimed()) {
        hasUntimed = true;
      } else if (cell.expiry() == Cell.NEVER) {
        return true;
      }
    }
    return hasUntimed && ofElements(row, cells) == Cell.NEVER;
  }

  private long expiry(Ttl rule, TableRow row, List<Cell> cells) {
    long byDefault =
        source.defaultTtl() == 0
            ? Cell.NEVER
            : TimeUnit.MICROSECONDS.toSeconds(row.readAt()) + source.defaultTtl();
    return switch (rule) {
      case NONE -> Cell.NEVER;
      case DEFAULT -> byDefault;
      case CELLS ->
          cells.stream().filter(Cell::isTimed).mapToLong(Cell::expiry).max().orElse(byDefault);
    };
  }
}

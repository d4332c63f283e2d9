package dev.weir.node.copy.rows.read;

import static java.util.stream.Collectors.joining;

import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.TableShape;
import java.util.List;
import java.util.StringJoiner;

/**
 * The values that a read selects: all columns in the order of {@code TableShape.columns}, the write
 * time and TTL of each timed column, and the token.
 */
final class RowLayout {
  private final List<Column> columns;
  private final int partitionKeySize;
  private final int primaryKeySize;
  private final int[] writeTimes;
  private final int width;
  private final String tokenOfKey;
  private final String selection;

  RowLayout(TableShape shape) {
    columns = shape.columns();
    partitionKeySize = shape.partitionKey().size();
    primaryKeySize = shape.primaryKey().size();
    tokenOfKey =
        shape.partitionKey().stream().map(Column::quoted).collect(joining(", ", "token(", ")"));
    var selected = new StringJoiner(", ");
    columns.forEach(column -> selected.add(column.quoted()));
    writeTimes = new int[columns.size()];
    int next = columns.size();
    for (Column column : columns) {
      if (column.timed()) {
        selected.add("WRITETIME(" + column.quoted() + "), TTL(" + column.quoted() + ")");
        writeTimes[column.index()] = next;
        next += 2;
      }
    }
    width = next + 1;
    selection = selected.add(tokenOfKey).toString();
  }

  List<Column> columns() {
    return columns;
  }

  int partitionKeySize() {
    return partitionKeySize;
  }

  int primaryKeySize() {
    return primaryKeySize;
  }

  int writeTimeOf(Column timed) {
    return writeTimes[timed.index()];
  }

  int ttlOf(Column timed) {
    return writeTimeOf(timed) + 1;
  }

  int token() {
    return width - 1;
  }

  int width() {
    return width;
  }

  /** The CQL expression of a row's token. */
  String tokenOfKey() {
    return tokenOfKey;
  }

  String selection() {
    return selection;
  }
}

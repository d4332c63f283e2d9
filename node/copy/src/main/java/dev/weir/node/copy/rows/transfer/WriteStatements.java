package dev.weir.node.copy.rows.transfer;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.read.Cell;
import dev.weir.node.copy.rows.read.PreparedStatements;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.Column.Role;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.TableShape;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The statements that change the target's table. Thread-safe.
 *
 * <p>One INSERT and one UPDATE name all columns but lists, and a write leaves those of other times
 * unset. Collections only get elements added. Assigning one would delete its older elements, and
 * one of those may be a live write that overtook the copy.
 */
final class WriteStatements {
  private static final int BYTES_PER_STATEMENT = 48;
  private static final int BYTES_PER_CELL = 24;

  private final TableShape shape;
  private final PreparedStatements statements;
  private final List<Column> partitionKey;
  private final List<Column> primaryKey;

  /** The database refuses times in the statements of a counter table. */
  private final boolean takesTimes;

  /** The position of each column's first bind marker among the assignments of its statement. */
  private final int[] inInsert;

  private final int[] inUpdate;
  private final String insert;
  private final String updateRegular;
  private final String updateStatic;

  WriteStatements(CqlTable target) {
    shape = target.shape();
    statements = new PreparedStatements(target.session(), Side.TARGET);
    partitionKey = shape.partitionKey();
    primaryKey = shape.primaryKey();
    takesTimes = !shape.has(Kind.COUNTER);
    inInsert = new int[shape.columns().size()];
    inUpdate = new int[shape.columns().size()];
    insert = spellInsert();
    updateRegular = spellUpdate(Role.REGULAR, primaryKey);
    updateStatic = spellUpdate(Role.STATIC, partitionKey);
  }

  /** Writes a row's marker and some of its scalars. */
  Write insert(TableRow row, List<Cell> scalars, long writeTime, int ttl) {
    var values = new Values(insert);
    values.setKey(0, row);
    for (Cell cell : scalars) {
      values.set(inInsert[cell.column().index()], cell.value(), 1);
    }
    values.setTimes(values.size() - 2, writeTime, ttl);
    return values.toWrite();
  }

  /**
   * Sets scalars and fields, and adds to sets, maps and counters.
   *
   * @param cells those of a column follow each other
   */
  Write update(TableRow row, List<Cell> cells, long writeTime, int ttl) {
    var values = new Values(row.isStatic() ? updateStatic : updateRegular);
    int first = 0;
    if (takesTimes) {
      values.setTimes(0, writeTime, ttl);
      first = 2;
    }
    for (int from = 0, to = 1; from < cells.size(); from = to++) {
      Cell cell = cells.get(from);
      int marker = first + inUpdate[cell.column().index()];
      switch (cell.column().kind()) {
        case SCALAR, COUNTER -> values.set(marker, cell.value(), 1);
        case FIELDS -> values.set(marker + cell.position(), cell.value(), 1);
        case LIST -> throw new IllegalArgumentException(cell.column().name() + " is a list");
        case SET, MAP -> {
          while (to < cells.size() && cells.get(to).column().index() == cell.column().index()) {
            to++;
          }
          values.set(marker, collection(cells.subList(from, to), cell.column().kind()), to - from);
        }
      }
    }
    return values.withKeyAtEnd(row);
  }

  /** Appends to one list. It has its own statement, because Cassandra fails on an unset list. */
  Write append(TableRow row, List<Cell> elements, long writeTime, int ttl) {
    var values =
        new Values(
            "UPDATE %s USING TIMESTAMP ? AND TTL ? SET %s = %<s + ?%s"
                .formatted(shape.quoted(), elements.getFirst().column().quoted(), where(key(row))));
    values.setTimes(0, writeTime, ttl);
    values.set(2, collection(elements, Kind.LIST), elements.size());
    return values.withKeyAtEnd(row);
  }

  Write deleteRow(KeyPrefix row, long writeTime) {
    return delete(row, "", writeTime);
  }

  Write deleteColumn(KeyPrefix row, Column column, long writeTime) {
    return delete(row, column.quoted(), writeTime);
  }

  /** Deletes a cell that is not in a list. */
  Write deleteCell(TableRow row, Cell cell, long writeTime) {
    Column column = cell.column();
    return switch (column.kind()) {
      case SCALAR, COUNTER -> deleteColumn(row.key(), column, writeTime);
      case FIELDS ->
          delete(
              row.key(),
              column.quoted() + "." + column.quotedFields().get(cell.position()),
              writeTime);
      case SET, MAP, LIST -> remove(row, List.of(cell), writeTime);
    };
  }

  /** Removes elements from one collection; from a list, all that have one of their values. */
  Write remove(TableRow row, List<Cell> elements, long writeTime) {
    Column column = elements.getFirst().column();
    var values =
        new Values(
            "UPDATE %s USING TIMESTAMP ? SET %s = %<s - ?%s"
                .formatted(shape.quoted(), column.quoted(), where(key(row))));
    values.setWriteTime(0, writeTime);
    Kind removed = column.kind() == Kind.LIST ? Kind.LIST : Kind.SET;
    values.set(1, collection(elements, removed), elements.size());
    return values.withKeyAtEnd(row);
  }

  private Write delete(KeyPrefix row, String what, long writeTime) {
    List<ByteBuffer> key = row.values();
    String using = takesTimes ? " USING TIMESTAMP ?" : "";
    String where = where(primaryKey.subList(0, key.size()));
    var values = new Values("DELETE " + what + " FROM " + shape.quoted() + using + where);
    if (takesTimes) {
      values.setWriteTime(0, writeTime);
    }
    for (int i = 0; i < key.size(); i++) {
      values.set(values.size() - key.size() + i, key.get(i), 0);
    }
    return values.toWrite();
  }

  private String spellInsert() {
    List<String> names = new ArrayList<>();
    for (Column column : shape.columns()) {
      if (column.role() != Role.STATIC && column.kind() == Kind.SCALAR) {
        inInsert[column.index()] = names.size();
        names.add(column.quoted());
      }
    }
    return "INSERT INTO %s (%s) VALUES (?%s) USING TIMESTAMP ? AND TTL ?"
        .formatted(shape.quoted(), String.join(", ", names), ", ?".repeat(names.size() - 1));
  }

  private String spellUpdate(Role role, List<Column> key) {
    List<String> assignments = new ArrayList<>();
    for (Column column : shape.columns()) {
      if (column.role() == role) {
        inUpdate[column.index()] = assignments.size();
        String name = column.quoted();
        switch (column.kind()) {
          case SCALAR -> assignments.add(name + " = ?");
          case LIST -> {}
          case COUNTER, SET, MAP -> assignments.add(name + " = " + name + " + ?");
          case FIELDS ->
              column.quotedFields().forEach(field -> assignments.add(name + "." + field + " = ?"));
        }
      }
    }
    String using = takesTimes ? " USING TIMESTAMP ? AND TTL ?" : "";
    return "UPDATE "
        + shape.quoted()
        + using
        + " SET "
        + String.join(", ", assignments)
        + where(key);
  }

  private List<Column> key(TableRow row) {
    return row.isStatic() ? partitionKey : primaryKey;
  }

  private static String where(List<Column> key) {
    return key.stream().map(c -> c.quoted() + " = ?").collect(joining(" AND ", " WHERE ", ""));
  }

  private static ByteBuffer collection(List<Cell> elements, Kind kind) {
    int size = Integer.BYTES;
    for (Cell cell : elements) {
      size += 2 * Integer.BYTES + cell.path().remaining() + cell.value().remaining();
    }
    ByteBuffer serialized = ByteBuffer.allocate(size).putInt(elements.size());
    for (Cell cell : elements) {
      if (kind != Kind.LIST) {
        serialized.putInt(cell.path().remaining()).put(cell.path().duplicate());
      }
      if (kind != Kind.SET) {
        serialized.putInt(cell.value().remaining()).put(cell.value().duplicate());
      }
    }
    return serialized.flip();
  }

  /** The values of one statement. */
  private final class Values {
    private BoundStatementBuilder statement;
    private int bytes = BYTES_PER_STATEMENT;

    Values(String cql) {
      statement = statements.unbound(cql);
    }

    int size() {
      return statement.size();
    }

    void set(int marker, ByteBuffer value, int cells) {
      statement = statement.setBytesUnsafe(marker, value);
      bytes += value.remaining() + cells * BYTES_PER_CELL;
    }

    void setWriteTime(int marker, long writeTime) {
      set(marker, ByteBuffer.allocate(Long.BYTES).putLong(0, writeTime), 0);
    }

    void setTimes(int marker, long writeTime, int ttl) {
      setWriteTime(marker, writeTime);
      set(marker + 1, ByteBuffer.allocate(Integer.BYTES).putInt(0, ttl), 0);
    }

    void setKey(int marker, TableRow row) {
      for (Column column : key(row)) {
        set(marker + column.index(), requireNonNull(row.value(column)), 0);
      }
    }

    Write withKeyAtEnd(TableRow row) {
      setKey(size() - key(row).size(), row);
      return toWrite();
    }

    Write toWrite() {
      return new Write(statement.build(), bytes);
    }
  }
}

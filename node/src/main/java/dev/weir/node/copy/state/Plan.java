package dev.weir.node.copy.state;

import dev.weir.node.copy.rows.TokenRange;
import java.util.List;

/**
 * What a copy moves. Its ranges are numbered through all tables, from 0.
 *
 * @param spec the operator's file, as JSON
 */
public record Plan(String spec, List<Table> tables) {

  /** A table, whose token ring is cut into {@code ranges} equal parts. */
  public record Table(String name, int ranges) {}

  /** The tokens of one numbered range. */
  public record Range(String table, TokenRange tokens) {}

  public int ranges() {
    return tables.stream().mapToInt(Table::ranges).sum();
  }

  /** Returns the range with this number. */
  public Range range(int number) {
    int index = number;
    for (Table table : tables) {
      if (index < table.ranges()) {
        return new Range(table.name(), part(index, table.ranges()));
      }
      index -= table.ranges();
    }
    throw new IndexOutOfBoundsException(number);
  }

  /** Returns one of the ring's equal parts. Murmur3 gives no key the lowest token. */
  public static TokenRange part(int index, int parts) {
    long width = Long.divideUnsigned(-1, parts);
    long after = Long.MIN_VALUE + index * width;
    return new TokenRange(after, index == parts - 1 ? Long.MAX_VALUE : after + width);
  }
}

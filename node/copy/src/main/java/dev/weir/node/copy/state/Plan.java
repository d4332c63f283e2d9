package dev.weir.node.copy.state;

import dev.weir.node.copy.rows.TokenRange;
import java.util.List;
import java.util.Map;

/**
 * The tables that a copy moves, divided into token ranges as units of work. The ranges are numbered
 * through all tables, from 0.
 *
 * @param spec the operator's file, as JSON
 * @param revision 0 if an older version has planned the copy
 */
public record Plan(String spec, List<Table> tables, int revision) {

  /** From this revision on, a copy guesses no TTL without a rule. */
  public static final int REVISION = 1;

  /**
   * A table, whose token ring is cut into {@code ranges} equal parts.
   *
   * @param identity a hash of the table's ids on both sides; 0 until a node has seen them
   */
  public record Table(String name, int ranges, long identity) {}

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

  /** Returns the number of the range that holds a token. */
  public int number(String table, long token) {
    RangeSet.Run run = rangesOf(table).runs().getFirst();
    int parts = run.to() - run.from();
    long above = Math.max(token, Long.MIN_VALUE + 1) - Long.MIN_VALUE - 1;
    long index = Long.divideUnsigned(above, Long.divideUnsigned(-1, parts));
    return run.from() + (int) Math.min(index, parts - 1);
  }

  public RangeSet rangesOf(String name) {
    int first = 0;
    for (Table table : tables) {
      if (table.name().equals(name)) {
        return RangeSet.of(first, first + table.ranges());
      }
      first += table.ranges();
    }
    throw new IllegalArgumentException("the plan has no table " + name);
  }

  public List<String> tableNames() {
    return tables.stream().map(Table::name).toList();
  }

  /** Replaces the identities of the named tables. */
  public Plan identifiedBy(Map<String, Long> identities) {
    List<Table> identified =
        tables.stream()
            .map(it ->
                new Table(
                    it.name(), it.ranges(), identities.getOrDefault(it.name(), it.identity())))
            .toList();
    return new Plan(spec, identified, revision);
  }

  /** Returns one of the ring's equal parts. Murmur3 gives no key the lowest token. */
  public static TokenRange part(int index, int parts) {
    long width = Long.divideUnsigned(-1, parts);
    long after = Long.MIN_VALUE + index * width;
    return new TokenRange(after, index == parts - 1 ? Long.MAX_VALUE : after + width);
  }
}

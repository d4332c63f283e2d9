package dev.weir.node.failover.decision;

import java.util.Comparator;

/**
 * A partition that was written in the failover region during an outage, and so needs repair in the
 * local region. The entry holds the partition's token, and no user data.
 *
 * @param table {@code keyspace.table}, without quotes
 */
public record JournalEntry(String table, long token) implements Comparable<JournalEntry> {

  /** A journal has this many partitions. The number is part of the stored format. */
  public static final int BUCKETS = 16;

  /** Murmur3 gives no key this token. */
  private static final long WHOLE_TABLE = Long.MIN_VALUE;

  /** Sorts before all entries. */
  public static final JournalEntry FIRST = new JournalEntry("", WHOLE_TABLE);

  private static final Comparator<JournalEntry> ORDER =
      Comparator.comparing(JournalEntry::table).thenComparingLong(JournalEntry::token);

  /** Returns the entry of a write whose partitions are unknown. */
  public static JournalEntry wholeTable(String table) {
    return new JournalEntry(table, WHOLE_TABLE);
  }

  public boolean isWholeTable() {
    return token == WHOLE_TABLE;
  }

  public int bucket() {
    return Math.floorMod(token, BUCKETS);
  }

  @Override
  public int compareTo(JournalEntry other) {
    return ORDER.compare(this, other);
  }
}

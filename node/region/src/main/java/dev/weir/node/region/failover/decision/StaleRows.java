package dev.weir.node.region.failover.decision;

import java.util.Optional;

/**
 * The rows whose writes of an outage the local database may lack. A {@link JournalEntry} names a
 * partition, or a whole table. Thread-safe and non-blocking.
 */
public interface StaleRows {

  /** Whether any of these rows may be stale. */
  boolean overlaps(JournalEntry rows);

  /**
   * Has these rows repaired, unless that is under way. Ask again until they are no longer stale.
   *
   * @return why that is not possible now; empty if the caller should wait
   */
  Optional<String> repair(JournalEntry rows);

  /** Whether statements have asked for more repairs than may run at once. */
  default boolean hasQueue() {
    return false;
  }

  /**
   * Whether a table's grace period is known to last. After it, a read from both regions would
   * return deleted rows, and repair them into the failover region.
   */
  boolean isInGracePeriod(String table);

  /** Stands for all rows, which nothing repairs for the given reason. */
  static StaleRows all(String reason) {
    return new StaleRows() {
      @Override
      public boolean overlaps(JournalEntry rows) {
        return true;
      }

      @Override
      public Optional<String> repair(JournalEntry rows) {
        return Optional.of(reason);
      }

      @Override
      public boolean isInGracePeriod(String table) {
        return false;
      }
    };
  }
}

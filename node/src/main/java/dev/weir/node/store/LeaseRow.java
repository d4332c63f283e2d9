package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.WorkerLease;
import java.util.Optional;
import java.util.UUID;

/**
 * The stored lease of a worker number.
 *
 * @param holder the latest holder
 * @param sinceMicros the earliest time that the holder's ids may carry
 * @param untilMicros the exclusive end of the lease
 */
public record LeaseRow(UUID holder, long sinceMicros, long untilMicros) {

  static Optional<LeaseRow> of(Row row) {
    UUID holder = row.getUuid("holder");
    return holder == null
        ? Optional.empty()
        : Optional.of(new LeaseRow(holder, row.getLong("since"), row.getLong("until")));
  }

  /** Whether the lease has expired. */
  public boolean isOver(long nowMicros) {
    return untilMicros <= nowMicros;
  }

  /** Whether this is a later version of the same row. */
  boolean isNewerThan(LeaseRow other) {
    return sinceMicros > other.sinceMicros
        || (sinceMicros == other.sinceMicros && untilMicros > other.untilMicros);
  }

  /**
   * The row after an early release. {@code since} increases, so that the row is {@linkplain
   * #isNewerThan newer}.
   */
  LeaseRow endedAt(long atMicros) {
    long end = Math.max(atMicros, sinceMicros + 1);
    return new LeaseRow(holder, end, end);
  }

  WorkerLease lease(int region, int worker) {
    return new WorkerLease(region, worker, sinceMicros, untilMicros);
  }
}

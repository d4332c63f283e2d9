package dev.weir.node.chat.store.lease;

import dev.weir.client.ids.WorkerLease;
import java.util.Optional;
import java.util.UUID;

/**
 * The stored lease of a worker number, or of an eighth of its ids. Only the holder may generate
 * those message ids during the lease.
 *
 * @param holder the random id of the process that leased it last
 * @param sinceMicros the earliest time that the holder's ids may carry
 * @param untilMicros the exclusive end of the lease
 */
public record LeaseRow(UUID holder, long sinceMicros, long untilMicros) {

  /** The holder of every number that is divided into eighths. It never releases one. */
  static final UUID DIVIDED = UUID.fromString("88888888-8888-8888-8888-888888888888");

  /** Whether the lease has expired. */
  public boolean isOver(long nowMicros) {
    return untilMicros <= nowMicros;
  }

  /** Whether the number is set aside for its eighths during this lease. */
  public boolean isDivided() {
    return holder.equals(DIVIDED);
  }

  /** Whether this period includes the whole of the other. */
  public boolean covers(LeaseRow other) {
    return sinceMicros <= other.sinceMicros && other.untilMicros <= untilMicros;
  }

  /** The part of this lease that lies within the other's period, if any. */
  Optional<LeaseRow> within(LeaseRow other) {
    long since = Math.max(sinceMicros, other.sinceMicros);
    long until = Math.min(untilMicros, other.untilMicros);
    return since < until ? Optional.of(new LeaseRow(holder, since, until)) : Optional.empty();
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

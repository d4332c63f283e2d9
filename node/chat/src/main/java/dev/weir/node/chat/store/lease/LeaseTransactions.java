package dev.weir.node.chat.store.lease;

import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.Call;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Changes the row of a worker number's {@linkplain LeaseSlots slot}, so that its leases never
 * overlap. Otherwise two processes could generate the same message id. Thread-safe.
 *
 * <p>Each row holds a holder and a period, and changes only by lightweight transactions. Let {@code
 * now} be the node's wall time before the transaction, and {@code life} the lease duration:
 *
 * <pre>
 *   insert   if there is no row                  holder, since = now, until = now + life
 *   take     if the row is as it was read,       holder, since = now, until = now + life
 *            and its until ≤ now
 *   renew    if the row is the holder's own,                          until = now + life
 *            its since ≤ now, its until ≤ now + life
 *   end      if the row is the holder's own      since = until = end
 * </pre>
 *
 * <p>A grant is [now, now + life), or [since, until) if the holder's row is ahead of the renewal. A
 * holder that releases its slot promises to generate no id with a timestamp at or after {@code
 * end}. Two invariants follow for each slot:
 *
 * <pre>
 *   time &lt; until    for every id of the current holder
 *   time &lt; since    for every id of all earlier holders
 * </pre>
 *
 * <p>The first holds because the ids' timestamps lie within grants, and only a release lowers
 * until. The second holds because take sets since = now ≥ until, and since never decreases. A wrong
 * clock can delay, shorten or deny a lease, but cannot cause an overlap. Rows have no TTL, because
 * expiry would lose this order; each slot has at most one.
 *
 * <p>A transaction that timed out may still be applied. The holder then gets that lease when it
 * retries; otherwise the lease expires.
 */
final class LeaseTransactions {

  /** A release is tried against the cached row, then against the row that the database returned. */
  private static final int TRIES_TO_END = 2;

  private final LeaseTable table;
  private final LeaseCache known;

  /** Each outcome goes to {@code known}. */
  LeaseTransactions(LeaseTable table, LeaseCache known) {
    this.table = table;
    this.known = known;
  }

  /**
   * Inserts or takes a slot.
   *
   * @param free its last lease must have ended by the start of {@code wanted}
   * @return the period granted to the holder of {@code wanted}, if any
   */
  CompletionStage<Optional<LeaseRow>> take(LeaseCache.Free free, LeaseRow wanted, Call call) {
    int slot = free.slot();
    return free.last()
        .map(last -> table.take(slot, last, wanted, call))
        .orElseGet(() -> table.insert(slot, wanted, call))
        .thenApply(outcome -> {
          known.put(slot, outcome.applied() ? Optional.of(wanted) : outcome.current());
          return granted(wanted, outcome);
        });
  }

  /** Renews a slot. Returns the period granted to the holder of {@code wanted}, if any. */
  CompletionStage<Optional<LeaseRow>> renew(int slot, LeaseRow wanted, Call call) {
    return table
        .renew(slot, wanted, call)
        .thenApply(outcome -> {
          known.put(
              slot, outcome.applied() ? Optional.of(renewed(slot, wanted)) : outcome.current());
          return granted(wanted, outcome);
        });
  }

  /**
   * The row after a renewal, which keeps its start. An unknown start is cached as 0, so that any
   * row that is read replaces it.
   */
  private LeaseRow renewed(int slot, LeaseRow wanted) {
    long since = own(wanted.holder(), slot).map(LeaseRow::sinceMicros).orElse(0L);
    return new LeaseRow(wanted.holder(), since, wanted.untilMicros());
  }

  private static Optional<LeaseRow> granted(LeaseRow wanted, LeaseOutcome outcome) {
    return outcome.applied()
        ? Optional.of(wanted)
        : outcome
            .current()
            .filter(row -> row.holder().equals(wanted.holder()))
            .filter(row -> !row.isOver(wanted.sinceMicros()));
  }

  /** Ends the holder's lease at the start of {@code rest}. Leaves another holder's lease alone. */
  CompletionStage<Void> end(int slot, UUID holder, WorkerLease rest, Call call) {
    LeaseRow last =
        own(holder, slot)
            .filter(row -> !row.isOver(rest.fromMicros())) // Another node has renewed it since.
            .orElseGet(() -> new LeaseRow(holder, rest.fromMicros(), rest.untilMicros()));
    return end(slot, last, rest.fromMicros(), call, TRIES_TO_END);
  }

  private CompletionStage<Void> end(int slot, LeaseRow last, long atMicros, Call call, int tries) {
    LeaseRow end = last.endedAt(atMicros);
    return table
        .take(slot, last, end, call)
        .thenCompose(outcome -> {
          known.put(slot, outcome.applied() ? Optional.of(end) : outcome.current());
          return outcome
              .current()
              .filter(row -> tries > 1 && row.holder().equals(last.holder()))
              .filter(row -> !row.isOver(atMicros))
              .map(row -> end(slot, row, atMicros, call, tries - 1))
              .orElseGet(() -> CompletableFuture.completedStage(null));
        });
  }

  private Optional<LeaseRow> own(UUID holder, int slot) {
    return known.get(slot).filter(row -> row.holder().equals(holder));
  }
}

package dev.weir.node.store;

import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.messages.WorkerGrant;
import dev.weir.messages.WorkerLease;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Leases a region's worker numbers from its database. Leases of one number never overlap.
 *
 * <p>Each row holds a number's holder and period, and changes only by lightweight transactions. Let
 * {@code now} be the node's wall time before the transaction, and {@code life} the lease duration:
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
 * holder that releases its number promises to generate no id dated at or after {@code end}. Two
 * invariants follow for each number:
 *
 * <pre>
 *   time &lt; until    for every id of the current holder
 *   time &lt; since    for every id of all earlier holders
 * </pre>
 *
 * <p>The first holds because ids are dated within grants, and only a release lowers until. The
 * second holds because take sets since = now ≥ until, and since never decreases. A wrong clock can
 * delay, shorten or deny a lease, but cannot cause an overlap. Rows have no TTL, because expiry
 * would lose this order; there are at most 511.
 *
 * <p>A transaction that timed out may still be applied. The holder then gets that lease when it
 * retries; otherwise the lease expires.
 */
public final class WorkerLeases {

  private static final Duration SHORTEST_LIFE = Duration.ofMinutes(5);

  /** Concurrent transactions per node. Each costs the database about ten writes. */
  private static final int MAX_TRANSACTIONS = 8;

  private static final int WAITING = 1_024;

  /** Numbers tried for one request. */
  private static final int TRIES = 12;

  /**
   * The table is read as a hint when this many tries remain. Most numbers are free, so this is
   * rare.
   */
  private static final int TRIES_AFTER_HINT = 8;

  /** A release is tried against the cached row, then against the row that the database returned. */
  private static final int TRIES_TO_END = 2;

  private static final int ALL = MessageId.IMPORT_WORKER;

  /**
   * Numbers reserved for nodes. A node needs one at each start, to generate ids for clients without
   * a lease.
   */
  private static final int FOR_NODES = 64;

  /** Clients lease the numbers below this one. */
  public static final int FOR_CLIENTS = ALL - FOR_NODES;

  private static final Duration HINT_AGE = Duration.ofSeconds(1);

  /** Independent of any request's deadline, because requests share the read. */
  private static final Duration HINT_TIMEOUT = Duration.ofSeconds(1);

  private final int region;
  private final Duration life;
  private final InstantSource wall;
  private final Ticker ticker;
  private final LeaseTable table;
  private final LeaseCache known = new LeaseCache();
  private final BoundedTaskQueue transactions = new BoundedTaskQueue(MAX_TRANSACTIONS, WAITING);

  /** Guards the fields below. */
  private final Object hintLock = new Object();

  private CompletionStage<Void> hint = CompletableFuture.completedStage(null);
  private long hintNanos;

  /**
   * Creates the leases of one region.
   *
   * @param region the region number in message ids, 0 to 7; unique to this region's database
   * @param life the lease duration, see {@link #life}
   * @param ticker the time source of request deadlines
   */
  public WorkerLeases(
      LeaseTable table, int region, Duration life, InstantSource wall, Ticker ticker) {
    this.table = table;
    this.region = region;
    this.life = life;
    this.wall = wall;
    this.ticker = ticker;
    this.hintNanos = ticker.nanos() - HINT_AGE.toNanos();
  }

  /**
   * The lease duration for a clock drift. A holder with a fast clock loses one drift at the start.
   * It needs another to spare when it renews at half time.
   */
  public static Duration life(Duration clockDrift) {
    Duration needed = clockDrift.multipliedBy(4);
    return needed.compareTo(SHORTEST_LIFE) > 0 ? needed : SHORTEST_LIFE;
  }

  /**
   * Leases a number to a client, preferring its current one.
   *
   * @param holder must be unique per process, or two processes get the same number
   * @param kept the holder's current number
   * @return fails with WORKERS_EXHAUSTED, with OVERLOADED after losing every race, or like any
   *     write
   */
  public CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept, Deadline deadline) {
    return lease(new Requester(holder, FOR_CLIENTS, Call.by(deadline)), kept);
  }

  /** Leases a number to a node, which may also get a reserved one. */
  public CompletionStage<WorkerGrant> leaseForNode(
      UUID holder, OptionalInt kept, Deadline deadline) {
    return lease(new Requester(holder, ALL, Call.by(deadline)), kept);
  }

  /**
   * Releases a lease early. Does nothing if it belongs to another holder or region.
   *
   * @param rest the unused period; the holder generates no id dated within it
   */
  public CompletionStage<Void> end(UUID holder, WorkerLease rest, Deadline deadline) {
    return rest.region() == region
        ? end(holder, rest, Call.by(deadline), TRIES_TO_END)
        : CompletableFuture.completedStage(null);
  }

  private CompletionStage<Void> end(UUID holder, WorkerLease rest, Call call, int tries) {
    int worker = rest.worker();
    LeaseRow last =
        known
            .of(holder, worker)
            .filter(row -> !row.isOver(rest.fromMicros())) // Another node has renewed it since.
            .orElseGet(() -> new LeaseRow(holder, rest.fromMicros(), rest.untilMicros()));
    if (tries == 0) {
      return CompletableFuture.completedStage(null);
    }
    LeaseRow end = last.endedAt(rest.fromMicros());
    return transactions
        .submit(() -> table.take(worker, last, end, call))
        .thenCompose(outcome -> {
          LeaseRow row = outcome.applied() ? end : outcome.current().orElse(end);
          known.put(worker, row);
          return row.holder().equals(holder) && !row.equals(end)
              ? end(holder, rest, call, tries - 1)
              : CompletableFuture.completedStage(null);
        });
  }

  /**
   * The client or node that requests a lease.
   *
   * @param bound the exclusive upper bound of its number
   */
  private record Requester(UUID holder, int bound, Call call) {}

  private CompletionStage<WorkerGrant> lease(Requester requester, OptionalInt kept) {
    OptionalInt own = kept.isPresent() ? kept : known.of(requester.holder(), nowMicros());
    return own.isPresent() ? renewed(requester, own.getAsInt()) : fresh(requester, TRIES);
  }

  private CompletionStage<WorkerGrant> renewed(Requester requester, int worker) {
    if (worker < 0 || worker >= MessageId.IMPORT_WORKER) {
      return CompletableFuture.failedStage(
          WeirException.invalid("worker number %d is out of range".formatted(worker)));
    }
    return transactions
        .submit(() -> {
          LeaseRow wanted = wanted(requester.holder());
          return table
              .renew(worker, wanted, requester.call())
              .thenApply(outcome -> granted(worker, wanted, outcome));
        })
        .whenComplete((grant, failure) -> noteUnreachable(worker, failure))
        .handle((grant, failure) -> next(requester, TRIES + 1, grant, failure))
        .thenCompose(Function.identity());
  }

  private CompletionStage<WorkerGrant> fresh(Requester requester, int tries) {
    CompletionStage<Void> hinted =
        tries == TRIES_AFTER_HINT ? hint() : CompletableFuture.completedStage(null);
    return hinted
        .thenCompose(read -> transactions.submit(() -> tried(requester)))
        .handle((grant, failure) -> next(requester, tries, grant, failure))
        .thenCompose(Function.identity());
  }

  /**
   * Completes the request or starts the next try.
   *
   * @param tries the remaining tries, including the one that just ended
   */
  private CompletionStage<WorkerGrant> next(
      Requester requester,
      int tries,
      @Nullable Optional<WorkerLease> grant,
      @Nullable Throwable failure) {
    if (grant != null && grant.isPresent()) {
      return grantRest(grant.get());
    }
    if (failure == null) {
      return tries > 1
          ? fresh(requester, tries - 1)
          : CompletableFuture.failedStage(
              new WeirException(
                  ErrorCode.OVERLOADED,
                  "%d worker numbers in a row were already leased".formatted(TRIES),
                  HINT_AGE));
    }
    ErrorCode code = WeirException.of(failure).code();
    if (code == ErrorCode.UNAVAILABLE && tries > 1) {
      // Nothing was changed, and another number may have other replicas.
      return fresh(requester, tries - 1);
    }
    if (code == ErrorCode.WORKERS_EXHAUSTED && tries > TRIES_AFTER_HINT) {
      // The cache may be stale.
      return fresh(requester, TRIES_AFTER_HINT);
    }
    // After OUTCOME_UNKNOWN the holder may own the number, and gets it on retry.
    return CompletableFuture.failedStage(failure);
  }

  private void noteUnreachable(int worker, @Nullable Throwable failure) {
    if (failure != null && WeirException.of(failure).code() == ErrorCode.UNAVAILABLE) {
      known.failed(worker, nowMicros());
    }
  }

  private CompletionStage<Optional<WorkerLease>> tried(Requester requester) {
    LeaseRow wanted = wanted(requester.holder());
    Optional<LeaseCache.Free> free =
        known.tryFor(requester.holder(), wanted.sinceMicros(), requester.bound());
    if (free.isEmpty()) {
      return CompletableFuture.failedStage(
          new WeirException(
              ErrorCode.WORKERS_EXHAUSTED,
              "all %d eligible worker numbers of region %d are leased"
                  .formatted(requester.bound(), region)));
    }
    int worker = free.get().worker();
    return free.get()
        .last()
        .map(last -> table.take(worker, last, wanted, requester.call()))
        .orElseGet(() -> table.insert(worker, wanted, requester.call()))
        .thenApply(outcome -> granted(worker, wanted, outcome))
        .whenComplete((grant, failure) -> {
          noteUnreachable(worker, failure);
          known.done(worker);
        });
  }

  private LeaseRow wanted(UUID holder) {
    long now = nowMicros();
    return new LeaseRow(holder, now, now + TimeUnit.NANOSECONDS.toMicros(life.toNanos()));
  }

  private Optional<WorkerLease> granted(int worker, LeaseRow wanted, LeaseOutcome outcome) {
    if (outcome.applied()) {
      known.put(worker, wanted);
      return Optional.of(wanted.lease(region, worker));
    }
    if (outcome.current().isEmpty()) {
      known.remove(worker);
      return Optional.empty();
    }
    LeaseRow row = outcome.current().get();
    known.put(worker, row);
    return row.holder().equals(wanted.holder()) && !row.isOver(wanted.sinceMicros())
        ? Optional.of(row.lease(region, worker))
        : Optional.empty();
  }

  /** Grants the rest of a lease. Fails if it expired during the transaction. */
  private CompletionStage<WorkerGrant> grantRest(WorkerLease lease) {
    Duration left =
        Duration.ofMillis(TimeUnit.MICROSECONDS.toMillis(lease.untilMicros() - nowMicros()));
    if (!left.isPositive()) {
      return CompletableFuture.failedStage(
          new WeirException(
              ErrorCode.OVERLOADED, "the lease expired before the database confirmed it"));
    }
    return CompletableFuture.completedStage(
        new WorkerGrant(lease, left.compareTo(life) > 0 ? life : left));
  }

  /**
   * Refreshes the cache at most once a second, and ignores failures. Callers share the read. One
   * replica is enough, because the transactions decide.
   */
  private CompletionStage<Void> hint() {
    CompletableFuture<Void> read = new CompletableFuture<>();
    synchronized (hintLock) {
      if (ticker.nanos() - hintNanos < HINT_AGE.toNanos()) {
        return hint;
      }
      hint = read;
      hintNanos = ticker.nanos();
    }
    var _ =
        table
            .read(Call.by(Deadline.in(HINT_TIMEOUT, ticker)).at(ReadLevel.EVENTUAL))
            .whenComplete((rows, error) -> {
              if (error == null) {
                rows.forEach(known::put);
              }
              read.complete(null);
            });
    return read;
  }

  private long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(wall.millis());
  }
}

package dev.weir.node.chat.store.lease;

import dev.weir.client.ids.EighthGrant;
import dev.weir.client.ids.WorkerGrant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leases a region's worker numbers, which keep message ids unique, from its database. Numbers are
 * scarce, so a client leases an eighth: 128 of a number's 1,024 ids per millisecond. Thread-safe.
 *
 * <p>This class searches for a free {@linkplain LeaseSlots slot}. {@link LeaseTransactions}
 * prevents overlapping leases of one slot. {@link DividedNumbers} reserves a number while clients
 * lease its eighths.
 */
public final class WorkerLeases {

  private static final Duration SHORTEST_LIFE = Duration.ofMinutes(5);

  /** Concurrent transactions per node. Each costs the database about ten writes. */
  private static final int MAX_TRANSACTIONS = 8;

  private static final int WAITING = 1_024;

  /** Slots tried for one request. */
  private static final int TRIES = 12;

  /**
   * The cache is refreshed from the table when this many tries remain. Most numbers are free, so
   * this is rare.
   */
  private static final int TRIES_AFTER_HINT = 8;

  /**
   * The first try picks among this many free eighths, and each lost try doubles the count. Eighths
   * thus stay packed, and spread only as far as concurrent requests need.
   */
  private static final int FIRST_WINDOW = 8;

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

  private static final CompletionStage<Optional<LeaseRow>> NOT_GRANTED =
      CompletableFuture.completedStage(Optional.empty());

  private final int region;
  private final Duration life;
  private final InstantSource wall;
  private final Ticker ticker;
  private final LeaseTable table;
  private final LeaseCache known = new LeaseCache();
  private final LeaseTransactions transactions;
  private final DividedNumbers divided;
  private final BoundedTaskQueue queue = new BoundedTaskQueue(MAX_TRANSACTIONS, WAITING);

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
    this.transactions = new LeaseTransactions(table, known);
    this.divided = new DividedNumbers(transactions, known);
    this.region = region;
    this.life = life;
    this.wall = wall;
    this.ticker = ticker;
    this.hintNanos = ticker.nanos() - HINT_AGE.toNanos();
  }

  /**
   * Returns the lease duration: four times {@code clockDrift}, and at least five minutes. A holder
   * renews halfway through its lease. Even with a clock that is {@code clockDrift} ahead, it then
   * has {@code clockDrift} left.
   */
  public static Duration life(Duration clockDrift) {
    Duration needed = clockDrift.multipliedBy(4);
    return needed.compareTo(SHORTEST_LIFE) > 0 ? needed : SHORTEST_LIFE;
  }

  /**
   * Leases a whole number to a client, preferring its current one.
   *
   * @param holder must be unique per process, or two processes get the same number
   * @param kept the holder's current number
   * @return fails with WORKERS_EXHAUSTED, with OVERLOADED after losing every race, or like any
   *     write
   */
  public CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept, Deadline deadline) {
    return whole(new Requester(holder, FOR_CLIENTS, false, Call.by(deadline)), kept);
  }

  /** Leases a whole number to a node, which may also get a reserved one. */
  public CompletionStage<WorkerGrant> leaseForNode(
      UUID holder, OptionalInt kept, Deadline deadline) {
    return whole(new Requester(holder, ALL, false, Call.by(deadline)), kept);
  }

  /**
   * Leases an eighth to a client, preferring its current one. Fails like {@link #lease}.
   *
   * @param kept the holder's current number
   * @param eighth its eighth of that number. If empty, the lease of the whole number is left to
   *     expire, so that up to eight holders can use it
   */
  public CompletionStage<EighthGrant> leaseEighth(
      UUID holder, OptionalInt kept, OptionalInt eighth, Deadline deadline) {
    OptionalInt slot =
        kept.isPresent() && eighth.isPresent()
            ? OptionalInt.of(LeaseSlots.of(kept.getAsInt(), eighth.getAsInt()))
            : OptionalInt.empty();
    return lease(new Requester(holder, FOR_CLIENTS, true, Call.by(deadline)), kept, slot)
        .thenApply(
            won -> new EighthGrant(won.lease(), LeaseSlots.eighth(won.slot()), left(won.lease())));
  }

  /**
   * Releases a lease early. Does nothing if it belongs to another holder or region.
   *
   * @param rest the unused period; the holder generates no id with a timestamp within it
   */
  public CompletionStage<Void> end(UUID holder, WorkerLease rest, Deadline deadline) {
    return end(rest.worker(), holder, rest, deadline);
  }

  /** As {@link #end}, for an eighth. Its number stays divided until that lease expires. */
  public CompletionStage<Void> endEighth(
      UUID holder, WorkerLease rest, int eighth, Deadline deadline) {
    return end(LeaseSlots.of(rest.worker(), eighth), holder, rest, deadline);
  }

  private CompletionStage<Void> end(int slot, UUID holder, WorkerLease rest, Deadline deadline) {
    if (holder.equals(LeaseRow.DIVIDED)) {
      return reservedHolder();
    }
    return rest.region() == region
        ? queue.submit(() -> transactions.end(slot, holder, rest, Call.by(deadline)))
        : CompletableFuture.completedStage(null);
  }

  /**
   * The client or node that requests a lease.
   *
   * @param bound the exclusive upper bound of its worker number
   * @param eighth whether it asks for an eighth
   */
  private record Requester(UUID holder, int bound, boolean eighth, Call call) {}

  /** A lease that the database has confirmed. */
  private record Won(int slot, WorkerLease lease) {}

  private CompletionStage<WorkerGrant> whole(Requester requester, OptionalInt kept) {
    return lease(requester, kept, kept)
        .thenApply(won -> new WorkerGrant(won.lease(), left(won.lease())));
  }

  private CompletionStage<Won> lease(Requester requester, OptionalInt kept, OptionalInt keptSlot) {
    if (requester.holder().equals(LeaseRow.DIVIDED)) {
      return reservedHolder();
    }
    int worker = kept.orElse(0);
    if (worker < 0 || worker >= MessageId.IMPORT_WORKER) {
      return CompletableFuture.failedStage(
          WeirException.invalid("worker number %d is out of range".formatted(worker)));
    }
    // Dividing a reserved number would take it from the nodes.
    OptionalInt own =
        keptSlot.isPresent() && (!requester.eighth() || worker < requester.bound())
            ? keptSlot
            : known.slotOf(requester.holder(), requester.eighth(), nowMicros());
    return own.isPresent() ? renewed(requester, own.getAsInt()) : fresh(requester, TRIES);
  }

  private static <T> CompletionStage<T> reservedHolder() {
    return CompletableFuture.failedStage(
        WeirException.invalid(
            "holder %s is reserved; draw a random one".formatted(LeaseRow.DIVIDED)));
  }

  private CompletionStage<Won> renewed(Requester requester, int slot) {
    Call call = requester.call();
    return queue
        .submit(() -> {
          LeaseRow wanted = wanted(requester.holder());
          return claim(slot, wanted, call, () -> transactions.renew(slot, wanted, call));
        })
        .handle((won, failure) -> next(requester, TRIES + 1, won, failure))
        .thenCompose(Function.identity());
  }

  /**
   * Tries a free slot, and first refreshes a cache that seems stale. For an eighth, one lost try
   * shows that, because all nodes fill the same eighths first.
   */
  private CompletionStage<Won> fresh(Requester requester, int tries) {
    boolean stale = tries == TRIES_AFTER_HINT || (requester.eighth() && tries == TRIES - 1);
    CompletionStage<Void> hinted = stale ? hint() : CompletableFuture.completedStage(null);
    return hinted
        .thenCompose(read -> queue.submit(() -> tried(requester, tries)))
        .handle((won, failure) -> next(requester, tries, won, failure))
        .thenCompose(Function.identity());
  }

  /**
   * Completes the request or starts the next try.
   *
   * @param tries the remaining tries, including the one that just ended
   */
  @SuppressWarnings("NullableOptional") // A failed stage has a null result.
  private CompletionStage<Won> next(
      Requester requester, int tries, @Nullable Optional<Won> won, @Nullable Throwable failure) {
    if (won != null && won.isPresent()) {
      return CompletableFuture.completedStage(won.get());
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
      // Nothing was granted, and another slot may have other replicas.
      return fresh(requester, tries - 1);
    }
    if (code == ErrorCode.WORKERS_EXHAUSTED && tries > TRIES_AFTER_HINT) {
      // The cache may be stale.
      return fresh(requester, TRIES_AFTER_HINT);
    }
    // After OUTCOME_UNKNOWN the holder may own the slot, and gets it on retry.
    return CompletableFuture.failedStage(failure);
  }

  private CompletionStage<Optional<Won>> tried(Requester requester, int tries) {
    UUID holder = requester.holder();
    LeaseRow wanted = wanted(holder);
    long now = wanted.sinceMicros();
    Optional<LeaseCache.Free> free =
        requester.eighth()
            ? known.tryEighthFor(holder, now, requester.bound(), FIRST_WINDOW << (TRIES - tries))
            : known.tryFor(holder, now, requester.bound());
    if (free.isEmpty()) {
      return CompletableFuture.failedStage(
          new WeirException(
              ErrorCode.WORKERS_EXHAUSTED,
              "all %d eligible worker numbers of region %d are leased"
                  .formatted(requester.bound(), region)));
    }
    int slot = free.get().slot();
    Call call = requester.call();
    return claim(slot, wanted, call, () -> transactions.take(free.get(), wanted, call))
        .whenComplete((won, failure) -> known.done(slot));
  }

  /**
   * Runs a transaction on a slot. For an eighth, the number is divided first, and the grant is cut
   * to the wanted period. The holder's own row may reach further, to when the number was whole.
   */
  private CompletionStage<Optional<Won>> claim(
      int slot,
      LeaseRow wanted,
      Call call,
      Supplier<CompletionStage<Optional<LeaseRow>>> transaction) {
    int worker = LeaseSlots.worker(slot);
    CompletionStage<Optional<LeaseRow>> granted =
        LeaseSlots.isEighth(slot)
            ? divided
                .cover(worker, wanted, call)
                .thenCompose(covered -> covered ? transaction.get() : NOT_GRANTED)
                .thenApply(period -> period.flatMap(row -> row.within(wanted)))
            : transaction.get();
    return granted
        .thenApply(period -> period.map(row -> new Won(slot, row.lease(region, worker))))
        .whenComplete((won, failure) -> {
          if (failure != null && WeirException.of(failure).code() == ErrorCode.UNAVAILABLE) {
            known.failed(slot, nowMicros());
          }
        });
  }

  private LeaseRow wanted(UUID holder) {
    long now = nowMicros();
    return new LeaseRow(holder, now, now + TimeUnit.NANOSECONDS.toMicros(life.toNanos()));
  }

  /** The rest of a lease. Throws if it expired during the transaction. */
  private Duration left(WorkerLease lease) {
    Duration left =
        Duration.ofMillis(TimeUnit.MICROSECONDS.toMillis(lease.untilMicros() - nowMicros()));
    if (!left.isPositive()) {
      throw new WeirException(
          ErrorCode.OVERLOADED, "the lease expired before the database confirmed it");
    }
    return left.compareTo(life) > 0 ? life : left;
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
                rows.forEach(known::putUnlessOlder);
              }
              read.complete(null);
            });
    return read;
  }

  private long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(wall.millis());
  }
}

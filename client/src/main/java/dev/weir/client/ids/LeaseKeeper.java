package dev.weir.client.ids;

import dev.weir.messages.Deadline;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and renews the {@link WorkerLease} that lets a client or node generate unique message
 * ids. Renews at half of the lease's duration, and retries failures with exponential backoff.
 *
 * <pre>
 *   request ──granted──► hold for half of the duration ──► request renewal ──► …
 *     │  ▲
 *   failed, or already expired
 *     ▼  │
 *   random delay: up to 1 s, 2 s, 4 s … 30 s
 * </pre>
 *
 * <p>{@link MessageNamer} enforces the expiry. Everything except {@link #start} runs serially on
 * the {@link Later} scheduler.
 */
public final class LeaseKeeper {

  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);
  private static final int MAX_DOUBLINGS = 5;

  /** Prevents a busy loop when leases are very short or arrive expired. */
  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(10);

  /** Grants leases. Fails with a {@link WeirException}. */
  @FunctionalInterface
  public interface Lessor {

    /**
     * Requests a lease for {@code holder}. The stage must complete eventually, on any thread.
     *
     * @param kept the worker number to renew, if any
     */
    CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept);
  }

  /** A scheduler that runs tasks one at a time. */
  @FunctionalInterface
  public interface Later {
    void after(Duration delay, Runnable task);
  }

  private final MessageNamer namer;
  private final Function<OptionalInt, CompletionStage<? extends Grant>> lessor;
  private final Later later;
  private final Ticker ticker;
  private final RandomGenerator random;
  private final CompletableFuture<WorkerLease> first = new CompletableFuture<>();
  private int failures;

  /**
   * Creates an idle instance.
   *
   * @param holder must be unique, because processes with the same id would share a worker number
   * @param namer receives each lease
   */
  public LeaseKeeper(
      UUID holder,
      MessageNamer namer,
      Lessor lessor,
      Later later,
      Ticker ticker,
      RandomGenerator random) {
    this(namer, kept -> lessor.lease(holder, kept), later, ticker, random);
  }

  /**
   * Creates an idle instance whose lessor may also grant {@linkplain EighthGrant eighths} of a
   * number.
   *
   * @param namer receives each lease
   * @param lessor as {@link Lessor#lease}, for one holder
   */
  public LeaseKeeper(
      MessageNamer namer,
      Function<OptionalInt, CompletionStage<? extends Grant>> lessor,
      Later later,
      Ticker ticker,
      RandomGenerator random) {
    this.namer = namer;
    this.lessor = lessor;
    this.later = later;
    this.ticker = ticker;
    this.random = random;
  }

  /** Requests the first lease, and completes when it is held. Call it once. */
  public CompletableFuture<WorkerLease> start() {
    requestLease();
    return first;
  }

  private void requestLease() {
    Optional<WorkerLease> kept = namer.lease();
    // Counting from before the request ensures that the lease expires here no later than at the
    // grantor.
    long sentNanos = ticker.nanos();
    CompletionStage<? extends Grant> unused =
        lessor
            .apply(kept.map(lease -> OptionalInt.of(lease.worker())).orElseGet(OptionalInt::empty))
            .whenComplete((grant, failure) ->
                later.after(Duration.ZERO, () -> onResponse(sentNanos, grant, failure)));
  }

  private void onResponse(long sentNanos, @Nullable Grant grant, @Nullable Throwable failure) {
    if (grant == null) {
      pause(failure == null ? Duration.ZERO : WeirException.of(failure).retryAfter());
      return;
    }
    Deadline end = new Deadline(sentNanos + grant.left().toNanos());
    if (end.hasPassed(ticker)) {
      pause(Duration.ZERO);
      return;
    }
    failures = 0;
    OptionalInt eighth =
        grant instanceof EighthGrant part ? OptionalInt.of(part.eighth()) : OptionalInt.empty();
    namer.hold(grant.lease(), eighth, end);
    first.complete(grant.lease());
    long halfNanos = sentNanos + grant.left().toNanos() / 2 - ticker.nanos();
    later.after(atLeast(SHORTEST_PAUSE, Duration.ofNanos(halfNanos)), this::requestLease);
  }

  private void pause(Duration hint) {
    long bound = FIRST_PAUSE.toNanos() << Math.min(failures, MAX_DOUBLINGS);
    failures++;
    long nanos = random.nextLong(Math.min(bound, LONGEST_PAUSE.toNanos()) + 1);
    later.after(
        atLeast(SHORTEST_PAUSE, atLeast(hint, Duration.ofNanos(nanos))), this::requestLease);
  }

  private static Duration atLeast(Duration least, Duration other) {
    return other.compareTo(least) > 0 ? other : least;
  }
}

package dev.weir.node.chat.ids;

import dev.weir.client.ids.LeaseKeeper;
import dev.weir.client.ids.MessageNamer;
import dev.weir.client.ids.WorkerGrant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains and renews the lease of the node's own worker number, the part of a message id that keeps
 * it unique. The node needs it only to generate ids for clients that have no number.
 */
public final class OwnWorkerLease {

  private static final Logger log = LoggerFactory.getLogger(OwnWorkerLease.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * The longest back-off while the database does not answer. Clients wait up to 30 s, but nodes are
   * few and appends depend on their leases.
   */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

  /** Grants the node's leases. */
  public interface Source {
    CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept, Deadline deadline);

    /** Takes back the unused rest of a lease. */
    CompletionStage<Void> end(UUID holder, WorkerLease rest, Deadline deadline);
  }

  private final UUID holder;
  private final MessageNamer namer;
  private final Source source;
  private final Ticker ticker;
  private final LeaseKeeper keeper;
  private final CompletableFuture<WorkerLease> exhausted = new CompletableFuture<>();

  /** Whether the last request failed for a reason other than {@code WORKERS_EXHAUSTED}. */
  private volatile boolean unanswered;

  private volatile boolean ended;

  /**
   * Requests nothing until {@link #start}.
   *
   * @param holder unique to this start of this node
   * @param namer receives the leases
   * @param scheduler single-threaded; the caller shuts it down
   */
  public OwnWorkerLease(
      UUID holder,
      MessageNamer namer,
      Source source,
      ScheduledExecutorService scheduler,
      Ticker ticker,
      RandomGenerator random) {
    this.holder = holder;
    this.namer = namer;
    this.source = source;
    this.ticker = ticker;
    this.keeper =
        new LeaseKeeper(
            holder,
            namer,
            this::requestLease,
            (delay, task) -> {
              long nanos = delay.toNanos();
              var _ =
                  scheduler.schedule(
                      () -> runUnlessEnded(task),
                      unanswered ? Math.min(nanos, LONGEST_PAUSE.toNanos()) : nanos,
                      TimeUnit.NANOSECONDS);
            },
            ticker,
            random);
  }

  private void runUnlessEnded(Runnable task) {
    if (!ended) {
      task.run();
    }
  }

  /**
   * Completes with the first lease, or fails if all numbers are taken. Requests continue in the
   * background either way.
   */
  public CompletableFuture<WorkerLease> start() {
    return keeper.start().applyToEither(exhausted, lease -> lease);
  }

  /** Stops generating ids and releases the worker number. */
  public CompletionStage<Void> end() {
    ended = true;
    return namer
        .retire()
        .map(rest -> source.end(holder, rest, Deadline.in(TIMEOUT, ticker)))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  private CompletionStage<WorkerGrant> requestLease(UUID holder, OptionalInt kept) {
    return source
        .lease(holder, kept, Deadline.in(TIMEOUT, ticker))
        .whenComplete((grant, failure) -> {
          unanswered =
              failure != null && WeirException.of(failure).code() != ErrorCode.WORKERS_EXHAUSTED;
          if (failure != null) {
            WeirException known = WeirException.of(failure);
            log.info("cannot lease a worker number: {}: {}", known.code(), known.getMessage());
            if (known.code() == ErrorCode.WORKERS_EXHAUSTED) {
              exhausted.completeExceptionally(known);
            }
          }
        });
  }
}

package dev.weir.node.chat.ids;

import dev.weir.client.ids.Grant;
import dev.weir.client.ids.WorkerGrant;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.chat.store.lease.LeaseSlots;
import dev.weir.node.chat.store.lease.WorkerLeases;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Answers requests to lease or return the local region's worker numbers, which keep message ids
 * unique. It adds deadlines and metrics to {@link WorkerLeases}, which also explains eighths. Never
 * forwards a request to a remote region. Thread-safe.
 */
public final class WorkerLeaseService {

  private final WorkerLeases numbers;
  private final ScheduledExecutorService scheduler;
  private final Ticker ticker;
  private final LeaseMetrics metrics;

  /**
   * Creates the service.
   *
   * @param scheduler single-threaded; the caller shuts it down
   */
  public WorkerLeaseService(
      WorkerLeases numbers,
      ScheduledExecutorService scheduler,
      Ticker ticker,
      MeterRegistry registry) {
    this.numbers = numbers;
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.metrics = new LeaseMetrics(registry, ticker);
  }

  /** Does not block. */
  public CompletionStage<Reply> answer(Query.AboutWorker query, Deadline deadline) {
    return switch (query) {
      case Query.LeaseWorker(var holder, var kept) ->
          leased(numbers.lease(holder, kept, deadline), deadline);
      case Query.LeaseForNode(var holder, var kept) ->
          leased(numbers.leaseForNode(holder, kept, deadline), deadline);
      case Query.LeaseEighth(var holder, var kept, var eighth) ->
          counted(numbers.leaseEighth(holder, kept, eighth, deadline), deadline)
              .thenApply(Reply.LeasedEighth::new);
      case Query.ReturnWorker(var holder, var rest) ->
          returned(numbers.end(holder, rest, deadline), rest.worker());
      case Query.ReturnEighth(var holder, var rest, int eighth) ->
          returned(
              numbers.endEighth(holder, rest, eighth, deadline),
              LeaseSlots.of(rest.worker(), eighth));
    };
  }

  private CompletionStage<Reply> returned(CompletionStage<Void> end, int slot) {
    return end.thenApply(ended -> {
      metrics.returned(slot);
      return new Reply.Pong();
    });
  }

  private CompletionStage<Reply> leased(CompletionStage<WorkerGrant> grant, Deadline deadline) {
    return counted(grant, deadline)
        .thenApply(given -> new Reply.Leased(given.lease(), given.left()));
  }

  /** Applies the deadline to {@code lease} and counts the outcome. */
  public <G extends Grant> CompletionStage<G> counted(CompletionStage<G> lease, Deadline deadline) {
    return byDeadline(lease, deadline)
        .whenComplete((grant, failure) -> {
          if (failure != null) {
            metrics.refused();
          } else {
            metrics.granted(grant);
          }
        });
  }

  /**
   * Fails the request at its own deadline, because it may be waiting behind others. A number
   * granted too late stays reserved, and the holder gets it on retry.
   */
  private <G> CompletionStage<G> byDeadline(CompletionStage<G> grant, Deadline deadline) {
    CompletableFuture<G> result = grant.toCompletableFuture().copy();
    if (!result.isDone()) {
      Future<?> end =
          scheduler.schedule(
              () ->
                  result.completeExceptionally(
                      new WeirException(
                          ErrorCode.DEADLINE_EXCEEDED,
                          "the deadline passed before a worker number was leased")),
              deadline.leftNanos(ticker),
              TimeUnit.NANOSECONDS);
      var _ = result.whenComplete((value, failure) -> end.cancel(false));
    }
    return result;
  }
}

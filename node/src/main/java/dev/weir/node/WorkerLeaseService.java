package dev.weir.node;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.messages.WorkerGrant;
import dev.weir.node.server.ServerServices.LeaseHandler;
import dev.weir.node.store.WorkerLeases;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Leases the local region's worker numbers to clients and nodes. Never forwards a request to a
 * remote region. Thread-safe.
 */
final class WorkerLeaseService implements LeaseHandler {

  private final WorkerLeases numbers;
  private final ScheduledExecutorService scheduler;
  private final Ticker ticker;
  private final Counter granted;
  private final Counter refused;

  /** When each worker number's latest lease expires. Bounded by the region's worker numbers. */
  private final Map<Integer, Deadline> ends = new ConcurrentHashMap<>();

  /**
   * Creates the service.
   *
   * @param scheduler single-threaded; the caller shuts it down
   */
  WorkerLeaseService(
      WorkerLeases numbers,
      ScheduledExecutorService scheduler,
      Ticker ticker,
      MeterRegistry registry) {
    this.numbers = numbers;
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.granted =
        Counter.builder("weir.leases.granted")
            .description("Leases of workers' numbers that this node gave or renewed")
            .register(registry);
    this.refused =
        Counter.builder("weir.leases.refused")
            .description("Leases of workers' numbers that could not be had")
            .register(registry);
    Gauge.builder("weir.leases.held", this, WorkerLeaseService::held)
        .description("Workers' numbers leased through this node and not over, its own with them")
        .register(registry);
  }

  @Override
  public CompletionStage<Reply> answer(Query.AboutWorker query, Deadline deadline) {
    return switch (query) {
      case Query.LeaseWorker(var holder, var kept) ->
          leased(numbers.lease(holder, kept, deadline), deadline);
      case Query.LeaseForNode(var holder, var kept) ->
          leased(numbers.leaseForNode(holder, kept, deadline), deadline);
      case Query.ReturnWorker(var holder, var rest) ->
          numbers
              .end(holder, rest, deadline)
              .thenApply(ended -> {
                ends.remove(rest.worker());
                return new Reply.Pong();
              });
    };
  }

  private CompletionStage<Reply> leased(CompletionStage<WorkerGrant> grant, Deadline deadline) {
    return counted(grant, deadline)
        .thenApply(given -> new Reply.Leased(given.lease(), given.left()));
  }

  /** Applies the deadline to {@code lease} and counts the outcome. */
  CompletionStage<WorkerGrant> counted(CompletionStage<WorkerGrant> lease, Deadline deadline) {
    return byDeadline(lease, deadline)
        .whenComplete((grant, failure) -> {
          if (failure != null) {
            refused.increment();
          } else {
            granted.increment();
            long endNanos = ticker.nanos() + grant.left().toNanos();
            ends.put(grant.lease().worker(), new Deadline(endNanos));
          }
        });
  }

  /**
   * Fails the request at its own deadline, because it may be waiting behind others. A number
   * granted too late stays reserved, and the holder gets it on retry.
   */
  private CompletionStage<WorkerGrant> byDeadline(
      CompletionStage<WorkerGrant> grant, Deadline deadline) {
    CompletableFuture<WorkerGrant> result = grant.toCompletableFuture().copy();
    if (!result.isDone()) {
      Future<?> end =
          scheduler.schedule(
              () ->
                  result.completeExceptionally(
                      new WeirException(
                          ErrorCode.DEADLINE_EXCEEDED,
                          "the deadline passed before a worker's number was leased")),
              deadline.leftNanos(ticker),
              TimeUnit.NANOSECONDS);
      var _ = result.whenComplete((value, failure) -> end.cancel(false));
    }
    return result;
  }

  private int held() {
    ends.values().removeIf(end -> end.hasPassed(ticker));
    return ends.size();
  }
}

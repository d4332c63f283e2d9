package dev.weir.node.route;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.node.budget.QueuedCaller;
import dev.weir.node.budget.RetryBudget;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Sends a request that the channel's owner could not serve to the node that stands by for it: the
 * owner may be the only node that has lost the database. The budget of second attempts pays,
 * because a database that no node reaches fails every request twice.
 */
public final class StandbyRetry implements RequestHandler {

  private final RequestHandler next;
  private final NodeId self;
  private final PeerCalls peers;
  private final Supplier<Optional<RangeTable>> table;
  private final RetryBudget budget;

  /**
   * A room before {@code next}, which asks the owner.
   *
   * @param table that the node serves by; asked after each failure
   */
  public StandbyRetry(
      RequestHandler next,
      NodeId self,
      PeerCalls peers,
      Supplier<Optional<RangeTable>> table,
      RetryBudget budget) {
    this.next = next;
    this.self = self;
    this.peers = peers;
    this.table = table;
    this.budget = budget;
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    CompletionStage<Served<A>> answer = next.handle(request, call);
    return request.routingKey().isEmpty()
        ? answer
        : answer.exceptionallyCompose(failure -> again(request, call, WeirException.of(failure)));
  }

  /** If the standby fails, too, the owner's failure tells why; but a write may have been kept. */
  private <A extends Answer> CompletionStage<Served<A>> again(
      Request<A> request, Call call, WeirException failure) {
    boolean unknown = failure.code() == ErrorCode.OUTCOME_UNKNOWN;
    Optional<NodeId> standby =
        unknown || failure.code() == ErrorCode.UNAVAILABLE
            ? table
                .get()
                .flatMap(now -> now.standbyOf(request.routingKey().orElseThrow()))
                .map(member -> member.node())
            : Optional.empty();
    if (standby.isEmpty()
        || QueuedCaller.wasForwarded(call)
        || call.caller().isGone()
        || !budget.tryWithdraw()) {
      return CompletableFuture.failedStage(failure);
    }
    CompletionStage<Served<A>> second =
        standby.get().equals(self)
            ? next.handle(request, call.forward())
            : peers.forward(standby.get(), request, call.forward());
    return second.exceptionallyCompose(again ->
        CompletableFuture.failedStage(
            request.isWrite() && !WeirException.of(again).code().isUndone()
                ? failure.afterUnknown()
                : failure));
  }
}

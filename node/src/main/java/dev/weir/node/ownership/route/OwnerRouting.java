package dev.weir.node.ownership.route;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.requests.QueuedCaller;
import dev.weir.node.foundation.requests.RequestProgress;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Member;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends each request to its channel's owner, where all reads of the channel can coalesce.
 *
 * <ol>
 *   <li>A request marked as forwarded is served here, whatever the range table says. Otherwise two
 *       nodes with different tables would forward it forever, as groupcache once did.
 *   <li>A request for a channel that this node owns is served here.
 *   <li>Any other request goes to the owner, or to the standby if the owner is unreachable. If both
 *       are unreachable it is served here: ownership saves queries, but correctness does not depend
 *       on it.
 *   <li>If the owner reports a database failure, the request is retried on the standby. The owner
 *       may be the only node that has lost the database.
 * </ol>
 */
public final class OwnerRouting implements RequestHandler {

  private final NodeId self;
  private final RequestHandler next;
  private final Supplier<RequestHandler> reentry;
  private final PeerCalls peers;
  private final Supplier<Optional<RangeTable>> table;
  private final Consumer<RouteOutcome> outcomes;
  private final RetryBudget budget;
  private final BooleanSupplier aboveLimit;

  /**
   * Creates the stage.
   *
   * @param reentry leads back to coalescing, for requests whose owner and standby are unreachable
   * @param table the node's current range table
   * @param outcomes notified of each request's route
   * @param budget limits retries on the standby, because a dead database would fail every request
   *     twice
   * @param aboveLimit whether the node exceeds its in-flight limit. A request that returns from
   *     {@code reentry} may find its place taken, and must then start no further work
   */
  public OwnerRouting(
      NodeId self,
      RequestHandler next,
      Supplier<RequestHandler> reentry,
      PeerCalls peers,
      Supplier<Optional<RangeTable>> table,
      Consumer<RouteOutcome> outcomes,
      RetryBudget budget,
      BooleanSupplier aboveLimit) {
    this.self = self;
    this.next = next;
    this.reentry = reentry;
    this.peers = peers;
    this.table = table;
    this.outcomes = outcomes;
    this.budget = budget;
    this.aboveLimit = aboveLimit;
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    CompletionStage<Served<A>> answer = route(request, call);
    return request.routingKey().isEmpty()
        ? answer
        : answer.exceptionallyCompose(
            failure -> retryOnStandby(request, call, WeirException.of(failure)));
  }

  private <A extends Answer> CompletionStage<Served<A>> route(Request<A> request, Call call) {
    Optional<ChannelId> channel = request.routingKey();
    Optional<RangeTable> now = table.get();
    if (channel.isEmpty() || now.isEmpty()) {
      return serve(request, call, RouteOutcome.UNROUTED);
    }
    NodeId owner = now.get().ownerOf(channel.get()).node();
    if (owner.equals(self)) {
      return serve(request, call, RouteOutcome.OWNED);
    }
    if (call.forwarded()) {
      return serve(
          request,
          call,
          isStandby(now.get(), channel.get()) ? RouteOutcome.STANDBY : RouteOutcome.FOREIGN);
    }
    return forwardTo(
        owner, RouteOutcome.SENT_ON, request, call, () -> tryStandby(now.get(), request, call));
  }

  private boolean isStandby(RangeTable now, ChannelId channel) {
    return now.standbyOf(channel).filter(standby -> standby.node().equals(self)).isPresent();
  }

  private <A extends Answer> CompletionStage<Served<A>> serve(
      Request<A> request, Call call, RouteOutcome outcome) {
    outcomes.accept(outcome);
    return next.handle(request, call);
  }

  /** All nodes pick the same standby, so their reads still coalesce. */
  private <A extends Answer> CompletionStage<Served<A>> tryStandby(
      RangeTable now, Request<A> request, Call call) {
    Optional<NodeId> standby = now.standbyOf(request.routingKey().orElseThrow()).map(Member::node);
    return standby.isEmpty() || standby.get().equals(self)
        ? fallBack(request, call)
        : forwardTo(
            standby.get(), RouteOutcome.SENT_INSTEAD, request, call, () -> fallBack(request, call));
  }

  private <A extends Answer> CompletionStage<Served<A>> fallBack(Request<A> request, Call call) {
    outcomes.accept(RouteOutcome.FALLEN_BACK);
    return reentry.get().handle(request, call.forward());
  }

  private <A extends Answer> CompletionStage<Served<A>> forwardTo(
      NodeId node,
      RouteOutcome outcome,
      Request<A> request,
      Call call,
      Supplier<CompletionStage<Served<A>>> otherwise) {
    return send(node, request, call)
        .handle((answer, failure) -> {
          if (failure == null) {
            outcomes.accept(outcome);
            return CompletableFuture.completedStage(answer);
          }
          ErrorCode code = WeirException.of(failure).code();
          if (!isUnreached(code)) {
            return CompletableFuture.<Served<A>>failedStage(failure);
          }
          return code.isUndone() || !request.isWrite()
              ? otherwise.get()
              : afterUnknown(otherwise.get());
        })
        .thenCompose(stage -> stage);
  }

  private <A extends Answer> CompletionStage<Served<A>> send(
      NodeId node, Request<A> request, Call call) {
    if (call.caller() instanceof RequestProgress progress) {
      progress.onSentToPeer(node);
    }
    return peers.forward(node, request, call.forward());
  }

  /** Adjusts a retry's error, because the unreachable node may have stored the write. */
  private static <A extends Answer> CompletionStage<Served<A>> afterUnknown(
      CompletionStage<Served<A>> otherwise) {
    return otherwise.exceptionallyCompose(
        failure -> CompletableFuture.failedStage(WeirException.of(failure).afterUnknown()));
  }

  /** Whether the node, not the request, was at fault. */
  private static boolean isUnreached(ErrorCode code) {
    return switch (code) {
      case NOT_CONNECTED, CONNECTION_LOST, DRAINING, CLIENT_CLOSED, TOO_MANY_REQUESTS -> true;
      // These refer to this node's credentials; the client's were valid.
      case UNAUTHENTICATED, FORBIDDEN -> true;
      default -> false;
    };
  }

  /** If the standby fails too, reports the owner's error, adjusted if the write may be stored. */
  private <A extends Answer> CompletionStage<Served<A>> retryOnStandby(
      Request<A> request, Call call, WeirException failure) {
    ChannelId channel = request.routingKey().orElseThrow();
    Optional<NodeId> standby =
        failure.code() == ErrorCode.OUTCOME_UNKNOWN || failure.code() == ErrorCode.UNAVAILABLE
            ? table.get().flatMap(now -> now.standbyOf(channel)).map(Member::node)
            : Optional.empty();
    if (standby.isEmpty()
        || QueuedCaller.wasForwarded(call)
        || call.caller().isGone()
        || aboveLimit.getAsBoolean()
        || !budget.tryWithdraw()) {
      return CompletableFuture.failedStage(failure);
    }
    CompletionStage<Served<A>> retry =
        standby.get().equals(self)
            ? route(request, call.forward())
            : send(standby.get(), request, call);
    return retry.exceptionallyCompose(second ->
        CompletableFuture.failedStage(
            request.isWrite() && !WeirException.of(second).code().isUndone()
                ? failure.afterUnknown()
                : failure));
  }

  /** Sends requests to the other nodes of the local region. */
  public interface PeerCalls {

    /**
     * Sends a request to a peer, which serves it itself. Does not block; fails at once if the peer
     * is unreachable.
     */
    <A extends Answer> CompletionStage<Served<A>> forward(
        NodeId node, Request<A> request, Call call);
  }

  /** How this node routed a request. */
  public enum RouteOutcome {
    /** This node owns the channel. */
    OWNED,
    /** The request was marked as forwarded, and this node served it as the standby. */
    STANDBY,
    /**
     * The request was marked as forwarded, and this node is neither owner nor standby in its own
     * table. This may cost an extra query.
     */
    FOREIGN,
    /** Forwarded to the owner, which answered. */
    SENT_ON,
    /** Forwarded to the standby, which answered, because the owner was unreachable. */
    SENT_INSTEAD,
    /** Served here because owner and standby were unreachable. This may cost an extra query. */
    FALLEN_BACK,
    /** The request has no channel, or the node has no range table yet. */
    UNROUTED
  }
}

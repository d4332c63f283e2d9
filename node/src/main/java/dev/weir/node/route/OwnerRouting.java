package dev.weir.node.route;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Member;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
 * </ol>
 */
public final class OwnerRouting implements RequestHandler {

  private final NodeId self;
  private final RequestHandler next;
  private final Supplier<RequestHandler> reentry;
  private final PeerCalls peers;
  private final Supplier<Optional<RangeTable>> table;
  private final Consumer<RouteOutcome> outcomes;

  /**
   * Creates the stage.
   *
   * @param reentry leads back to coalescing, for requests whose owner and standby are unreachable
   * @param table the node's current range table
   * @param outcomes notified of each request's route
   */
  public OwnerRouting(
      NodeId self,
      RequestHandler next,
      Supplier<RequestHandler> reentry,
      PeerCalls peers,
      Supplier<Optional<RangeTable>> table,
      Consumer<RouteOutcome> outcomes) {
    this.self = self;
    this.next = next;
    this.reentry = reentry;
    this.peers = peers;
    this.table = table;
    this.outcomes = outcomes;
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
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
    return peers
        .forward(node, request, call.forward())
        .handle((answer, failure) -> {
          if (failure == null) {
            outcomes.accept(outcome);
            return CompletableFuture.completedStage(answer);
          }
          ErrorCode code = WeirException.of(failure).code();
          if (!isUnreached(code)) {
            return CompletableFuture.<Served<A>>failedStage(failure);
          }
          return code.isUndone() || !request.isWrite() ? otherwise.get() : again(otherwise.get());
        })
        .thenCompose(stage -> stage);
  }

  /** Adjusts a retry's error, because the unreachable node may have stored the write. */
  private static <A extends Answer> CompletionStage<Served<A>> again(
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
}

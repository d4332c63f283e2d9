package dev.weir.node.cql.upstream;

import static com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode.IS_BOOTSTRAPPING;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.cql.protocol.Frame;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * One request's try at another Weir node. It uses only a connection that is ready, so a missing
 * node costs no time.
 *
 * <p>A hop has no timeout and no hedge, because its request may wait long in the owner's queue. The
 * owner answers each request within its own timeouts, and heartbeats tell whether it is alive. Runs
 * on the event loop that creates it.
 */
final class Hop implements DatabasePools.Running {

  /** No failure is thrown, so one instance serves. */
  static final WeirException NOT_RUN =
      new WeirException(ErrorCode.NOT_CONNECTED, "the partition's owner did not take the request");

  private static final WeirException LOST =
      new WeirException(
          ErrorCode.CONNECTION_LOST, "the connection to the partition's owner is lost");

  /** A request that is still unsent after this time goes elsewhere. */
  private static final Duration UNSENT = Duration.ofMillis(500);

  private final DatabasePools.Local local;
  private final UpstreamRequest request;
  private final CompletableFuture<Frame> answer;
  private final Attempt attempt;
  private boolean withdrawn;

  private Hop(
      LoginPool pool,
      PooledConnection connection,
      UpstreamRequest request,
      CompletableFuture<Frame> answer) {
    this.local = pool.pools.local();
    this.request = request;
    this.answer = answer;
    this.attempt =
        new Attempt(
            pool,
            connection,
            request,
            connection.node.tryProbe(true),
            local.loop(),
            (_, outcome) -> onOutcome(outcome));
  }

  static void start(
      LoginPool pool, UUID peer, UpstreamRequest request, CompletableFuture<Frame> answer) {
    DatabasePools.Local local = pool.pools.local();
    PooledConnection connection =
        pool.pools
            .coordinators()
            .find(peer)
            .map(node -> pool.connection(node, request, local.lane(), local.loop()))
            .filter(each -> each.isReady() && !each.isFrozen() && each.node.isReachable())
            .orElse(null);
    if (connection == null) {
      answer.completeExceptionally(NOT_RUN);
      return;
    }
    var hop = new Hop(pool, connection, request, answer);
    local.calls().add(hop);
    hop.attempt.send();
  }

  private void onOutcome(Exchange.Outcome outcome) {
    switch (outcome) {
      case Exchange.Answered(Frame frame) when frame.errorCode() == IS_BOOTSTRAPPING ->
          fail(NOT_RUN);
      case Exchange.Answered(Frame frame) -> {
        attempt.judge(Coordinator::onSuccess);
        local.calls().remove(this);
        answer.complete(frame);
      }
      case Exchange.Unsent _ -> fail(NOT_RUN);
      case Exchange.Lost _, Exchange.NoRoom _ -> fail(LOST);
    }
  }

  /** A sent write waits for its connection's end, because a frozen owner may still answer. */
  @Override
  public void tick() {
    if (attempt.ageNanos() > UNSENT.toNanos() && attempt.withdraw()) {
      fail(NOT_RUN);
    } else if (attempt.connection.isFrozen() && request.kind().isRepeatable()) {
      fail(LOST);
    } else if (!withdrawn && !request.mayBeSent()) {
      withdrawn = true;
      attempt.withdrawAtPeer();
    }
  }

  private void fail(WeirException failure) {
    attempt.stop();
    attempt.judge(Coordinator::onNoVerdict);
    local.calls().remove(this);
    answer.completeExceptionally(failure);
  }
}

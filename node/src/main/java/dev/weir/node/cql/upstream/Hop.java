package dev.weir.node.cql.upstream;

import static com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode.IS_BOOTSTRAPPING;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request's way to another Weir node. A hop to an owner uses only a connection that is ready,
 * so a missing node costs no time. A hop to another region waits for a connection, and tries
 * further endpoints unless a write may have run.
 *
 * <p>A hop has no timeout and no hedge, because its request may wait long in the other node's
 * queue. That node answers each request within its own timeouts, and heartbeats tell whether it is
 * alive. Runs on the event loop that creates it.
 */
final class Hop extends DatabasePools.Running {

  /** No failure is thrown, so one instance serves. */
  static final WeirException NOT_RUN =
      new WeirException(
          ErrorCode.NOT_CONNECTED, "no CQL endpoint of another node took the request");

  private static final WeirException OWNER_LOST =
      new WeirException(
          ErrorCode.CONNECTION_LOST, "the connection to the partition's owner is lost");
  private static final WeirException REGION_LOST =
      new WeirException(ErrorCode.CONNECTION_LOST, "the connection to the other region is lost");

  /** A request that is still unsent after this time goes elsewhere. */
  private static final Duration UNSENT = Duration.ofMillis(500);

  /** Bounds the load that a request adds to a region whose endpoints refuse it. */
  private static final int MAX_REFUSALS = 3;

  private final LoginPool pool;
  private final DatabasePools.Local local;
  private final UpstreamRequest request;
  private final CompletableFuture<Frame> answer;
  private final boolean regional;
  private final int lane;

  /** In the order of preference. */
  private final List<Coordinator> untried;

  private @Nullable Attempt attempt;
  private int refusals;
  private boolean lost;
  private boolean withdrawn;

  private Hop(
      LoginPool pool,
      List<Coordinator> nodes,
      UpstreamRequest request,
      CompletableFuture<Frame> answer) {
    this.pool = pool;
    this.local = pool.pools.local();
    this.request = request;
    this.answer = answer;
    this.regional = pool.pools.link() == Link.REGION;
    this.untried = new ArrayList<>(nodes);
    // Each connection costs the far database a login, so the endpoints divide the lanes.
    this.lane = local.lane() % Math.ceilDiv(DatabasePools.MAX_LANES, Math.max(1, nodes.size()));
  }

  static void toOwner(
      LoginPool pool, UUID peer, UpstreamRequest request, CompletableFuture<Frame> answer) {
    new Hop(pool, only(pool, peer), request, answer).moveOn();
  }

  /** Whether {@link #toOwner} would find a connection now. */
  static boolean findsOwner(LoginPool pool, UUID peer, UpstreamRequest request) {
    return new Hop(pool, only(pool, peer), request, new CompletableFuture<>()).choose(false)
        != null;
  }

  private static List<Coordinator> only(LoginPool pool, UUID peer) {
    return pool.pools.coordinators().find(peer).map(List::of).orElse(List.of());
  }

  /** All nodes prefer the same endpoint for a partition, where their reads can share a query. */
  static void toRegion(LoginPool pool, UpstreamRequest request, CompletableFuture<Frame> answer) {
    var hop = new Hop(pool, pool.pools.coordinators().all(), request, answer);
    Collections.rotate(
        hop.untried,
        request
            .partition()
            .map(partition -> Long.hashCode(partition.token()))
            .orElseGet(hop.local.random()::nextInt));
    hop.moveOn();
  }

  /** Opens connections until it finds a ready one. Failing that, {@code mayWait} accepts any. */
  private @Nullable PooledConnection choose(boolean mayWait) {
    PooledConnection opening = null;
    for (Coordinator node : untried) {
      PooledConnection connection = pool.connection(node, request, lane, local.loop());
      if (connection == null || connection.isFrozen()) {
        continue;
      }
      if (connection.isReady() && node.isReachable()) {
        return connection;
      }
      if (mayWait && (opening == null || !opening.node.isReachable())) {
        opening = connection;
      }
    }
    return opening;
  }

  /** Ends the current attempt, and starts the next or fails. */
  private void moveOn() {
    if (attempt != null) {
      attempt.stop();
      attempt.judge(Coordinator::onNoVerdict);
    }
    boolean mayTry =
        refusals < MAX_REFUSALS
            && request.mayBeSent()
            && !answer.isDone()
            && (!lost || request.kind().isRepeatable());
    PooledConnection connection = mayTry ? choose(regional) : null;
    if (connection == null) {
      local.calls().remove(this);
      WeirException loss = regional ? REGION_LOST : OWNER_LOST;
      answer.completeExceptionally(lost ? loss : NOT_RUN);
      return;
    }
    untried.remove(connection.node);
    local.calls().add(this);
    attempt =
        new Attempt(
            pool,
            connection,
            request,
            connection.node.tryProbe(true),
            local.loop(),
            this::onOutcome);
    attempt.send();
  }

  private void onOutcome(Attempt ended, Exchange.Outcome outcome) {
    switch (outcome) {
      case Exchange.Answered(Frame frame) when mayMoveAfter(frame) -> {
        refusals++;
        moveOn();
      }
      case Exchange.Answered(Frame frame) -> {
        ended.judge(Coordinator::onSuccess);
        local.calls().remove(this);
        answer.complete(frame);
      }
      case Exchange.Unsent _ -> moveOn();
      case Exchange.Lost _, Exchange.NoRoom _ -> onLost();
    }
  }

  /** A write that a database node has had moves only if it is idempotent. */
  private boolean mayMoveAfter(Frame frame) {
    return frame.errorCode() == IS_BOOTSTRAPPING
        && (ErrorFrames.isFromWeir(frame) || pool.pools.isIdempotent(request));
  }

  private void onLost() {
    lost = true;
    refusals++;
    moveOn();
  }

  /** A sent write waits for its connection's end, because a frozen node may still answer. */
  @Override
  void tick() {
    Attempt current = attempt;
    if (current == null || !current.isRunning()) {
      return;
    }
    boolean frozen = current.connection.isFrozen();
    if ((frozen || !request.mayBeSent() || isLate(current)) && current.withdraw()) {
      moveOn();
    } else if (frozen && request.kind().isRepeatable()) {
      onLost();
    } else if (!withdrawn && !request.mayBeSent()) {
      withdrawn = true;
      current.withdrawAtPeer();
    }
  }

  /** USE and PREPARE take round trips at any endpoint of a region, so only a slow login is left. */
  private boolean isLate(Attempt current) {
    return current.ageNanos() > UNSENT.toNanos()
        && (!regional
            || current.ageNanos() > pool.pools.limits().requestTimeout().toNanos()
            || (!current.connection.isReady() && choose(false) != null));
  }
}

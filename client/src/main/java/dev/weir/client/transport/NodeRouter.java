package dev.weir.client.transport;

import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Member;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Picks the node for a request within one region, in this order:
 *
 * <ol>
 *   <li>For a read of a hot channel, this client's node among those that serve the channel.
 *   <li>The channel's owner: the node at which its reads meet to be coalesced.
 *   <li>If the owner is failing, its standby, which then serves the request itself.
 *   <li>The first connected node, which forwards to the owner. Nodes that have failed this request
 *       come later, and stalled ones last.
 * </ol>
 *
 * <p>A preferred node without a connection is dialled for later requests. Connection events update
 * the region's state here before the {@link RequestRouter} moves any request. Event loop only.
 */
final class NodeRouter implements NodeConnection.Listener {

  /**
   * A routing decision.
   *
   * @param forwarded whether the node must serve the request even if it is not the owner
   */
  record Target(NodeConnection connection, boolean forwarded) {
    void send(PendingRequest request) {
      connection.send(request, forwarded);
    }
  }

  private final RequestRouter router;
  private final ConnectionPool pool;
  private final HotChannels hotChannels;
  private final boolean subscribesToTables;
  private Optional<Region> region;
  private Optional<RangeTable> table = Optional.empty();

  NodeRouter(
      RegionSettings settings, EventLoop loop, RandomGenerator random, RequestRouter router) {
    this.router = router;
    this.pool = new ConnectionPool(settings, loop, random, this);
    this.hotChannels = new HotChannels(loop.timers(), random);
    this.subscribesToTables = !settings.isPeer();
    this.region = settings.region();
  }

  ConnectionPool pool() {
    return pool;
  }

  /** The region's name, once it is known from the configuration or from a node. */
  Optional<Region> region() {
    return region;
  }

  Optional<RangeTable> table() {
    return table;
  }

  /**
   * Applies a table if it is the newest so far; nodes can deliver them out of order. A table of
   * another region is ignored, because its epoch is not comparable.
   */
  void updateTable(RangeTable next) {
    if (table.isEmpty()
        || (next.region().equals(table.get().region())
            && next.epoch().isNewerThan(table.get().epoch()))) {
      table = Optional.of(next);
      pool.setMembers(next.members());
    }
  }

  /** Empty if no connection accepts requests. */
  Optional<Target> select(PendingRequest request) {
    Optional<ChannelId> channel = request.routingKey().or(request::firstBatchChannel);
    Optional<Target> direct =
        channel.isPresent() && table.isPresent()
            ? selectByTable(request, channel.get(), table.get())
            : Optional.empty();
    return direct.or(() ->
        pool.firstUntried(request)
            .or(pool::firstHealthy)
            .or(pool::firstReady)
            .map(connection -> new Target(connection, request.isForwarded())));
  }

  /** Empty unless the node is a member with a healthy connection. */
  Optional<Target> selectPinned(NodeId node) {
    return table
        .flatMap(known -> known.member(node))
        .flatMap(pool::connectionTo)
        .map(connection -> new Target(connection, true));
  }

  private Optional<Target> selectByTable(
      PendingRequest request, ChannelId channel, RangeTable known) {
    Optional<Target> spread =
        request.isSpreadable()
            ? hotChannels.readerOf(channel, known).flatMap(reader -> target(reader, request, false))
            : Optional.empty();
    if (spread.isPresent()) {
      return spread;
    }
    Member owner = known.ownerOf(channel);
    Optional<Target> direct = target(owner, request, request.isForwarded());
    return direct.isEmpty() && pool.isFailing(owner, request)
        ? known.standbyOf(channel).flatMap(standby -> target(standby, request, true))
        : direct;
  }

  private Optional<Target> target(Member member, PendingRequest request, boolean forwarded) {
    Optional<NodeConnection> connection = pool.connectionTo(member);
    return connection.isEmpty() || request.hasFailedAt(connection.get().address())
        ? Optional.empty()
        : Optional.of(new Target(connection.get(), forwarded));
  }

  @Override
  public void onWelcome(NodeConnection connection, Reply.Welcome welcome) {
    pool.identify(connection, welcome.node());
    region = Optional.of(welcome.region());
    if (subscribesToTables) {
      connection.followTable(table.map(RangeTable::epoch));
    }
    onRecovered();
  }

  @Override
  public void onFrame(NodeConnection connection, ResponseFrame frame) {
    router.onFrame(this, connection.address(), frame);
  }

  @Override
  public void onTable(RangeTable received) {
    if (subscribesToTables) {
      updateTable(received);
    }
  }

  @Override
  public void onResponse(NodeConnection connection, PendingRequest request, ResponseFrame frame) {
    pool.resetBackoff(connection);
    frame
        .spread()
        .ifPresent(spread -> request.routingKey().ifPresent(id -> hotChannels.advise(id, spread)));
    router.onResponse(connection, request, frame.reply());
  }

  @Override
  public void onDialFailed() {
    router.onDialFailed();
    pool.ensureAnyConnection();
  }

  @Override
  public void onSuspected(NodeConnection connection) {
    router.updateReachability();
    router.onSuspected(connection);
    pool.ensureAnyConnection();
  }

  @Override
  public void onRecovered() {
    router.updateReachability();
    router.resume();
  }

  @Override
  public void onDraining(NodeConnection connection, WeirException cause) {
    pool.markFailed(connection, cause);
    router.updateReachability();
    router.reroute(connection, connection.takeUnsent());
    pool.ensureAnyConnection();
  }

  @Override
  public void onClosed(
      NodeConnection connection,
      WeirException cause,
      List<PendingRequest> unanswered,
      List<PendingRequest> unsent) {
    pool.remove(connection, cause);
    router.updateReachability();
    router.onClosed(connection, cause, unanswered, unsent);
    pool.ensureAnyConnection();
  }
}

package dev.weir.node;

import dev.weir.client.Peers;
import dev.weir.client.PeersConfig;
import dev.weir.client.protocol.Spread;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Ticker;
import dev.weir.node.budget.RetryBudget;
import dev.weir.node.failover.HealthProbe;
import dev.weir.node.ownership.MemberPhase;
import dev.weir.node.ownership.Ownership;
import dev.weir.node.ownership.OwnershipStatus;
import dev.weir.node.route.HotChannelSettings;
import dev.weir.node.route.HotChannelSpreading;
import dev.weir.node.route.OwnerRouting;
import dev.weir.node.route.ReadCounting;
import dev.weir.node.route.RoutingMetrics;
import dev.weir.node.route.StandbyRetry;
import dev.weir.node.route.TopChannels;
import dev.weir.node.server.ConnectionAcceptor;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's part in its region: range ownership, connections to peers, routing and hot channels. */
final class Membership implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Membership.class);

  private final NodeId self;
  private final Ownership ownership;
  private final Peers peers;
  private final TopChannels clientReads;
  private final TopChannels databaseReads;
  private final HotChannelSpreading spreading;
  private final HotChannelSettings hot;

  /** Reads per second that may fail over from remote regions; 0 without a bridge. */
  private volatile ToLongFunction<ChannelId> expectedReads = channel -> 0;

  /** Whether this node cannot use the database although its peers can. */
  private boolean cutOff;

  /** Guarded by this, as is {@code clockIsWrong}. */
  private boolean drainRequested;

  private boolean clockIsWrong;

  private final RoutingMetrics metrics;

  private Membership(NodeConfig config, Ownership ownership, NodePlatform nodePlatform) {
    Ticker ticker = nodePlatform.ticker();
    this.self = config.identity().node();
    this.ownership = ownership;
    this.hot = config.hot();

    this.peers = Peers.on(PeersConfig.of(self).withCallbacks(Runnable::run), nodePlatform.ground());
    this.clientReads = new TopChannels(ticker);
    this.databaseReads = new TopChannels(ticker);
    this.spreading =
        new HotChannelSpreading(
            hot,
            clientReads,
            channel -> expectedReads.applyAsLong(channel),
            self,
            ownership::table,
            ticker);
    this.metrics = new RoutingMetrics(nodePlatform.registry(), clientReads, databaseReads);
  }

  /** Joins the region. */
  static Membership on(NodeConfig config, NodePlatform nodePlatform) {
    Ownership ownership =
        Ownership.on(
            config.ownership(),
            config.identity().region(),
            config.identity().node(),
            new Ownership.Dependencies(
                nodePlatform.map(),
                nodePlatform.thread("weir-ownership"),
                nodePlatform.thread("weir-ownership-table"),
                nodePlatform.thread("weir-ownership-card"),
                nodePlatform.ticker(),
                nodePlatform.wall(),
                nodePlatform.registry()));
    return new Membership(config, ownership, nodePlatform);
  }

  /**
   * Returns the handler that sends a request to its owner, or to {@code here}. If the owner fails,
   * the handler tries the standby.
   *
   * @param door takes the requests that no peer could be reached for
   * @param budget limits the retries
   */
  RequestHandler route(RequestHandler here, Supplier<RequestHandler> door, RetryBudget budget) {
    OwnerRouting ownerRouting =
        new OwnerRouting(self, here, door, this::sendToPeer, ownership::table, metrics::routed);
    return new StandbyRetry(ownerRouting, self, this::sendToPeer, ownership::table, budget);
  }

  /** Returns a handler that counts the reads from clients. */
  RequestHandler countClients(RequestHandler next) {
    return new ReadCounting(
        next, clientReads::add, (read, call) -> !call.forwarded() && !isProbe(read));
  }

  /** Returns a handler that counts the reads sent to the database. */
  RequestHandler countDatabase(RequestHandler next) {
    return new ReadCounting(next, databaseReads::add, (read, _) -> !isProbe(read));
  }

  /** Probes of other nodes would otherwise count as reads of channel 0. */
  private static boolean isProbe(Request<?> read) {
    return HealthProbe.NOTHING.equals(read);
  }

  /** Returns how far the peers' clocks are ahead of this node's. */
  List<Duration> clockLeads() {
    return peers.clockLeads();
  }

  /** Call every few milliseconds. Does not block. */
  void tick() {
    clientReads.tick();
    databaseReads.tick();
  }

  <A extends Answer> CompletionStage<Served<A>> sendToPeer(
      NodeId node, Request<A> request, Call call) {
    return peers.ask(node, request, call);
  }

  /** Returns the advice to spread a channel's readers; empty unless the channel is hot. */
  Optional<Spread> spread(ChannelId channel) {
    int nodes = spreading.nodes(channel);
    return nodes > 1 ? Optional.of(new Spread(nodes, hot.lasting())) : Optional.empty();
  }

  /**
   * Includes readers that may fail over from remote regions in the spreading.
   *
   * @param perSecond a channel's expected reads per second; called for every answer
   */
  void expectReads(ToLongFunction<ChannelId> perSecond) {
    expectedReads = perSecond;
  }

  /** Announces that this node serves, and passes each new range table to the server. */
  void announce(NodeAddress address, NodeAddress admin, ConnectionAcceptor acceptor) {
    ownership.announce(
        new Member(self, address),
        admin,
        table -> {
          peers.learn(table);
          acceptor.serveBy(table);
        });
  }

  /** Starts or undoes a drain that an operator requested. */
  synchronized void drain(boolean away) {
    drainRequested = away;
    ownership.drain(drainRequested || clockIsWrong);
  }

  /** Gives this node's ranges away while its clock is wrong. */
  synchronized void setClockWrong(boolean wrong) {
    if (clockIsWrong != wrong) {
      clockIsWrong = wrong;
      ownership.drain(drainRequested || clockIsWrong);
    }
  }

  /** Gives this node's ranges away while it is isolated from the database. One thread only. */
  void cutOff(boolean now) {
    if (cutOff != now) {
      cutOff = now;
      log.warn(
          now
              ? "the database answers other nodes and not this one: its ranges are given away"
              : "the database answers this node again: it takes ranges");
      ownership.cutOff(now);
    }
  }

  /** Picks a serving peer, if there is one. Consecutive numbers pick consecutive peers. */
  Optional<NodeId> servingPeer(int number) {
    List<NodeId> others =
        status().members().stream()
            .filter(member -> member.present() && member.phase() == MemberPhase.SERVING)
            .map(member -> member.member().node())
            .filter(node -> !node.equals(self))
            .toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(others.get(Math.floorMod(number, others.size())));
  }

  /** Announces a restart. Completes when the region knows. */
  CompletionStage<Void> restart() {
    return ownership.restart();
  }

  /** Returns the range table in use. */
  Optional<RangeTable> table() {
    return ownership.table();
  }

  /** Returns this node's view of the region. */
  OwnershipStatus status() {
    return ownership.status();
  }

  /** Whether this node is draining or drained. */
  boolean isDraining() {
    return status().member(self).filter(own -> own.phase() == MemberPhase.DRAINING).isPresent();
  }

  /** Returns the channels that clients read most. */
  TopChannels clientReads() {
    return clientReads;
  }

  /** Returns the channels that cause the most database reads. */
  TopChannels databaseReads() {
    return databaseReads;
  }

  @Override
  public void close() {
    peers.close();
    ownership.close();
  }
}

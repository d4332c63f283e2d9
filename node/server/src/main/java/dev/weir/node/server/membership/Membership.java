package dev.weir.node.server.membership;

import dev.weir.client.transport.Peers;
import dev.weir.client.transport.PeersConfig;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.node.database.driver.DatabaseIdentity;
import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.region.ownership.MemberPhase;
import dev.weir.node.region.ownership.Ownership;
import dev.weir.node.region.ownership.OwnershipStatus;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.config.NodePlatform;
import dev.weir.node.server.port.ConnectionAcceptor;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Weir node's part in its region: the key ranges that it owns, and its connections to peers.
 * Reads go to their range's owner, so that they coalesce. A node gives its ranges away (drains) on
 * an operator's request, while its clock is wrong, or while it is isolated from the database.
 */
public final class Membership implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Membership.class);

  private final NodeId self;
  private final Ownership ownership;
  private final Peers peers;

  /** Whether this node cannot use the database although its peers can. */
  private volatile boolean cutOff;

  /** Whether there is a reason to drain. The region may not know yet. */
  private volatile boolean wantsDrain;

  /** Guarded by this, as are the next three fields. */
  private boolean drainRequested;

  private boolean clockIsWrong;
  private Supplier<CompletionStage<Void>> beforeDrain =
      () -> CompletableFuture.completedFuture(null);

  /** Counts the changes, so that a drain is not announced after it has been undone. */
  private long drainChanges;

  private Membership(NodeConfig config, Ownership ownership, NodePlatform platform) {

    this.self = config.identity().node();
    this.ownership = ownership;
    this.peers = Peers.on(PeersConfig.of(self).withCallbacks(Runnable::run), platform.ground());
  }

  /** Joins the region. */
  public static Membership on(NodeConfig config, NodePlatform platform) {
    Ownership ownership =
        Ownership.on(
            config.ownership(),
            config.identity().region(),
            config.identity().node(),
            new Ownership.Dependencies(
                platform.map(),
                platform.thread("weir-ownership"),
                platform.thread("weir-ownership-table"),
                platform.thread("weir-ownership-card"),
                platform.ticker(),
                platform.wall(),
                platform.registry()));
    ownership.setProxy(config.isProxy());
    return new Membership(config, ownership, platform);
  }

  /** Returns how far the peers' clocks are ahead of this node's. */
  public List<Duration> clockLeads() {
    return peers.clockLeads();
  }

  public <A extends Answer> CompletionStage<Served<A>> sendToPeer(
      NodeId node, Request<A> request, Call call) {
    return peers.ask(node, request, call);
  }

  /** Announces that this node serves, and passes each new range table to the server. */
  public void announce(NodeAddress address, NodeAddress admin, ConnectionAcceptor acceptor) {
    ownership.announce(
        new Member(self, address),
        admin,
        table -> {
          peers.learn(table);
          acceptor.serveBy(table);
        });
  }

  /**
   * Sets the address, rack and {@code cql.failover} of this node's CQL endpoint. Call it before
   * {@link #announce}.
   */
  public void setCqlEndpoint(NodeAddress address, String rack, String failover) {
    ownership.setCqlEndpoint(address, rack, failover);
  }

  /**
   * Tells the region which database this node serves. Call it before {@link #announce}, and again
   * as database nodes come and go. One thread only.
   */
  public void setDatabase(DatabaseIdentity database) {
    ownership.setDatabase(database);
  }

  /** Returns the database that this node serves. */
  public DatabaseIdentity database() {
    return ownership.database();
  }

  /** Sets a step that ends before the region learns of a drain. It must not block. */
  public synchronized void beforeDrain(Supplier<CompletionStage<Void>> step) {
    beforeDrain = step;
  }

  /** Starts or undoes a drain that an operator requested. */
  public synchronized void drain(boolean away) {
    drainRequested = away;
    updateDrain();
  }

  private void updateDrain() {
    wantsDrain = drainRequested || clockIsWrong;
    long change = ++drainChanges;
    if (wantsDrain) {
      var _ = beforeDrain.get().thenRun(() -> announceDrain(change));
    } else {
      ownership.drain(false);
    }
  }

  private synchronized void announceDrain(long change) {
    if (change == drainChanges) {
      ownership.drain(true);
    }
  }

  /** Drains a member that is gone, so that it stops counting as missing. */
  public void drainAbsent(NodeId node) {
    ownership.drainAbsent(node);
  }

  /** Gives this node's ranges away while its clock is wrong. */
  public synchronized void setClockWrong(boolean wrong) {
    if (clockIsWrong != wrong) {
      clockIsWrong = wrong;
      updateDrain();
    }
  }

  /** Gives this node's ranges away while it is isolated from the database. One thread only. */
  void cutOff(boolean now) {
    if (cutOff != now) {
      cutOff = now;
      log.warn(
          now
              ? "only peers can reach the database: this node gives its ranges away"
              : "this node reaches the database again and takes ranges");
      ownership.cutOff(now);
    }
  }

  public boolean isCutOff() {
    return cutOff;
  }

  /** Picks a serving peer, if there is one. Consecutive numbers pick consecutive peers. */
  Optional<NodeId> servingPeer(int number) {
    List<NodeId> others =
        status().members().stream()
            .filter(member -> member.present() && member.phase() == MemberPhase.SERVING)
            .filter(member -> member.foreign().isEmpty())
            .map(member -> member.member().node())
            .filter(node -> !node.equals(self))
            .toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(others.get(Math.floorMod(number, others.size())));
  }

  /** Announces a restart. Completes when the region knows. */
  public CompletionStage<Void> restart() {
    return ownership.restart();
  }

  /** Returns the range table in use. */
  public Optional<RangeTable> table() {
    return ownership.table();
  }

  /** Returns this node's view of the region. */
  public OwnershipStatus status() {
    return ownership.status();
  }

  /** Sets the listener for changes of the {@link #status}. It must not block. */
  public void onChange(Runnable listener) {
    ownership.onChange(listener);
  }

  /** Lets the node look for its peers' changes less often while it is idle. */
  public void follow(Activity activity) {
    ownership.follow(activity);
  }

  /** Whether this node is draining or drained. */
  public boolean isDraining() {
    return status().member(self).filter(own -> own.phase() == MemberPhase.DRAINING).isPresent();
  }

  /** Whether this node drains, or is about to. */
  public boolean isLeaving() {
    return wantsDrain || isDraining();
  }

  @Override
  public void close() {
    peers.close();
    ownership.close();
  }
}

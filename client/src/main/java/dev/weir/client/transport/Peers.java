package dev.weir.client.transport;

import dev.weir.client.protocol.Query;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A node's client for its peers, the other nodes of its region. Keeps a connection to every other
 * member of the latest range table. Thread-safe.
 *
 * <p>Requests never wait for a connection and are never retried, because the calling node can serve
 * them itself.
 */
public final class Peers implements AutoCloseable {

  private final PeersConfig config;
  private final NodeClockOffsets clocks;
  private final RequestDispatcher dispatcher;

  private Peers(PeersConfig config, Ground platform) {
    this.config = config;
    this.clocks = new NodeClockOffsets(platform.ticker(), platform.wall());
    this.dispatcher =
        new RequestDispatcher(
            List.of(RegionSettings.peers(config)),
            config.limits(),
            /* failFast= */ true,
            platform,
            clocks::update);
  }

  /** Starts a client, which connects once it is given a range table. Does not block. */
  public static Peers start(PeersConfig config) {
    return on(config, SystemPlatform.withFastRandom());
  }

  /** As {@link #start}, on the given platform. */
  public static Peers on(PeersConfig config, Ground platform) {
    return new Peers(config, platform);
  }

  /**
   * Applies a range table, unless a newer one is known. Connects to new members, and disconnects
   * from removed ones after their last response. Does not block.
   */
  public void learn(RangeTable table) {
    dispatcher.updateTable(table);
  }

  /**
   * Sends a request to one node, which serves it without forwarding. Never blocks or throws.
   * Failures arrive as a {@link WeirException}, no later than the deadline:
   *
   * <ul>
   *   <li>NOT_CONNECTED immediately if the node is disconnected or stalled; nothing was sent, and
   *       reconnecting continues
   *   <li>CONNECTION_LOST if the connection breaks, or stalls for {@link Timing#suspectAfter}; a
   *       write may have been applied
   *   <li>DRAINING, or any other error of the node
   *   <li>TOO_MANY_REQUESTS at the in-flight limit, CLIENT_CLOSED after {@link #close}
   * </ul>
   */
  public <A extends Answer> CompletionStage<Served<A>> ask(
      NodeId node, Request<A> request, Call call) {
    Query query = Query.of(request, call.forward());
    return RequestDispatcher.mapped(
        dispatcher.submitTo(Optional.of(node), query, call.deadline(), config.callbacks()),
        reply -> RequestDispatcher.servedOf(request, reply));
  }

  /**
   * How far each node's clock is ahead of the local one; negative if behind. Covers nodes that
   * responded in the last minute, and is too low by the network delay. Never blocks.
   */
  public List<Duration> clockLeads() {
    return clocks.leads();
  }

  /**
   * Fails pending requests with CLIENT_CLOSED, closes all connections and waits for the I/O thread.
   * Idempotent.
   */
  @Override
  public void close() {
    dispatcher.close();
  }

  public int inFlight() {
    return dispatcher.inFlight();
  }
}

package dev.weir.node.cql.upstream;

import dev.weir.messages.Ticker;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.foundation.eventloops.Transport;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.topology.NodeId;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Opens connections to the local data centre's healthy node with the fewest of them. Thread-safe.
 */
public final class DatabaseConnector {
  /** A node whose connection failed is the last choice for this long. */
  private static final Duration AVOID = Duration.ofSeconds(5);

  /**
   * The limits of the connections.
   *
   * @param answerBytes the limit for one answer, and for all large answers that are arriving
   */
  public record Limits(Duration requestTimeout, int answerBytes) {
    /** Above the database's own timeout for TRUNCATE. */
    private static final Duration ADMIN_TIMEOUT = Duration.ofMinutes(2);

    long timeoutNanos(RequestKind kind) {
      return Math.max(
          requestTimeout.toNanos(), kind == RequestKind.ADMIN ? ADMIN_TIMEOUT.toNanos() : 0);
    }
  }

  private final Database database;
  private final Limits limits;
  private final Semaphore arrivingBytes;
  private final Transport transport;
  private final Ticker ticker;

  /** Orders equal candidates differently on each Weir node. */
  private final int salt;

  /** Guarded by this, as is {@code failedAtNanos}. */
  private final Map<InetSocketAddress, Integer> connections = new HashMap<>();

  private final Map<InetSocketAddress, Long> failedAtNanos = new HashMap<>();

  public DatabaseConnector(
      Database database, Limits limits, Transport transport, Ticker ticker, NodeId self) {
    this.database = database;
    this.limits = limits;
    this.arrivingBytes = new Semaphore(limits.answerBytes());
    this.transport = transport;
    this.ticker = ticker;
    this.salt = self.name().hashCode();
  }

  RetryBudget retries() {
    return database.retries();
  }

  long nanos() {
    return ticker.nanos();
  }

  /** Returns the deadline of a request that arrives now. */
  long deadlineNanos(RequestKind kind) {
    return ticker.nanos() + limits.timeoutNanos(kind);
  }

  /** Returns the local nodes that have not been tried. */
  List<Database.Node> candidates(Set<InetSocketAddress> tried) {
    return database.nodes().get().stream()
        .filter(node ->
            node.datacenter().equals(database.datacenter()) && !tried.contains(node.address()))
        .toList();
  }

  /** Starts connecting to the best candidate. The connection accepts requests at once. */
  DatabaseConnection connect(
      List<Database.Node> candidates, EventLoop loop, DatabaseConnection.Listener listener) {
    InetSocketAddress address = acquire(candidates);
    DatabaseConnection connection =
        new DatabaseConnection(address, limits, arrivingBytes, ticker, listener);
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channel(transport.caller())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    database
                        .tls()
                        .ifPresent(engines ->
                            channel.pipeline().addLast(new SslHandler(engines.apply(address))));
                    channel.pipeline().addLast(connection);
                  }
                })
            .connect(address);
    // A socket that cannot be created reports on another thread.
    connected.addListener(done -> {
      if (!done.isSuccess()) {
        loop.execute(() -> connection.close(String.valueOf(done.cause().getMessage())));
      }
    });
    return connection;
  }

  /** Records the end of a connection. */
  synchronized void release(InetSocketAddress address, boolean failed) {
    connections.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
    if (failed) {
      failedAtNanos.put(address, ticker.nanos());
    }
  }

  private synchronized InetSocketAddress acquire(List<Database.Node> candidates) {
    long now = ticker.nanos();
    failedAtNanos.values().removeIf(at -> now - at > AVOID.toNanos());
    List<Database.Node> nodes = new ArrayList<>(candidates);
    nodes.sort(Comparator.comparing(Database.Node::hostId));
    Collections.rotate(nodes, salt);
    InetSocketAddress best =
        Collections.min(
                nodes,
                Comparator.comparing((Database.Node node) -> !node.up())
                    .thenComparing(node -> failedAtNanos.containsKey(node.address()))
                    .thenComparing(node -> connections.getOrDefault(node.address(), 0)))
            .address();
    connections.merge(best, 1, Integer::sum);
    return best;
  }
}

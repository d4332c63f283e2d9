package dev.weir.chaos.proxy;

import dev.weir.chaos.network.ConnectionInterceptor;
import dev.weir.chaos.network.VirtualNetwork;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * A TCP proxy that injects faults between clients and one server. Changes also apply to open
 * connections. Thread-safe.
 */
public final class TcpProxy implements AutoCloseable {

  /** Further connections are reset immediately. */
  private static final int MOST_CONNECTIONS = 10_000;

  private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(10);

  private final ServerSocketChannel listener;
  private final InetSocketAddress target;
  private final Runnable release;
  private final SplittableRandom random;
  private final Ticker ticker;
  private final PerDirection<DirectionState> flows =
      new PerDirection<>(new DirectionState(), new DirectionState());
  private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
  private final LongAdder accepted = new LongAdder();

  private TcpProxy(
      ServerSocketChannel listener,
      InetSocketAddress target,
      Runnable release,
      long seed,
      Ticker ticker) {
    this.listener = listener;
    this.target = target;
    this.release = release;
    this.random = new SplittableRandom(seed);
    this.ticker = ticker;
    Thread.ofVirtual().name("proxy of " + target).start(this::accept);
  }

  /**
   * Starts a proxy that clients reach at {@link #address}.
   *
   * @param listen port 0 picks a free port
   * @throws WeirException {@code PORT_TAKEN} if binding fails
   */
  public static TcpProxy start(
      InetSocketAddress listen, InetSocketAddress target, long seed, Ticker ticker) {
    try {
      ServerSocketChannel listener = ServerSocketChannel.open().bind(listen);
      return new TcpProxy(listener, target, () -> {}, seed, ticker);
    } catch (IOException e) {
      throw new WeirException(
          ErrorCode.PORT_TAKEN,
          "the proxy cannot listen on %s: %s".formatted(listen, e.getMessage()),
          e);
    }
  }

  /**
   * Starts a transparent proxy from one host to a port of another. Starting or closing it resets
   * existing connections on their next packet. The server sees connections from {@link
   * VirtualNetwork#HUB}.
   *
   * @param from any host but {@link VirtualNetwork#HUB}
   */
  public static TcpProxy between(
      VirtualNetwork network, int from, int to, int port, long seed, Ticker ticker) {
    ConnectionInterceptor interceptor = network.intercept(from, to, port);
    InetSocketAddress target = new InetSocketAddress(network.address(to), port);
    return new TcpProxy(interceptor.listener(), target, interceptor::close, seed, ticker);
  }

  private void accept() {
    while (listener.isOpen()) {
      try {
        SocketChannel client = listener.accept();
        accepted.increment();
        SplittableRandom own = random.split();
        Thread.ofVirtual().start(() -> connect(client, own));
      } catch (IOException _) {
        backOff();
      }
    }
  }

  /** Pauses after a failed accept, in case file descriptors ran out. */
  private static void backOff() {
    try {
      Thread.sleep(ACCEPT_BACKOFF);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void connect(SocketChannel client, SplittableRandom own) {
    try {
      if (connections.size() >= MOST_CONNECTIONS) {
        throw new IOException("too many connections");
      }
      SocketChannel server = SocketChannel.open(target);
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      server.setOption(StandardSocketOptions.TCP_NODELAY, true);
      ProxiedConnection connection =
          new ProxiedConnection(client, server, flows, own, ticker, connections::remove);
      connections.add(connection);
      connection.start();
      if (!listener.isOpen()) {
        connection.reset();
      }
    } catch (IOException _) {
      refuse(client);
    }
  }

  private static void refuse(SocketChannel client) {
    try (client) {
      client.setOption(StandardSocketOptions.SO_LINGER, 0);
    } catch (IOException _) {
      // The client has already disconnected.
    }
  }

  public InetSocketAddress address() {
    try {
      return (InetSocketAddress) listener.getLocalAddress();
    } catch (IOException e) {
      throw new WeirException(ErrorCode.NOT_CONNECTED, "the proxy is closed", e);
    }
  }

  /** Replaces a direction's toxics, which apply in the given order. */
  public void set(Direction direction, Toxic... toxics) {
    flows.of(direction).setToxics(List.of(toxics));
    connections.forEach(connection -> connection.applyToxics(direction));
  }

  /** Removes all toxics. */
  public void heal() {
    set(Direction.UPSTREAM);
    set(Direction.DOWNSTREAM);
  }

  /** Resets all open connections. */
  public void resetAll() {
    connections.forEach(ProxiedConnection::reset);
  }

  /** Returns the number of connections accepted so far. */
  public long accepted() {
    return accepted.sum();
  }

  /** Returns a direction's statistics. */
  public ToxicStats effects(Direction direction) {
    return flows.of(direction).effects();
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException _) {
      // Already closed.
    }
    release.run();
    resetAll();
  }
}

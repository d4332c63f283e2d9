package dev.weir.node.server.port;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Codec;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.RangeTable;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;

/**
 * Accepts connections, and broadcasts range tables (which node owns which channels) and the drain
 * signal to them. Connections come from {@link ProtocolServer} or {@link InMemoryServer}.
 * Thread-safe and non-blocking.
 */
public final class ConnectionAcceptor {

  /** The event that tells a connection to drain. */
  static final Object DRAIN = new Object();

  /** The event that announces a new range table. */
  static final Object TABLE = new Object();

  /** Bounds a connection's encoded, unsent bytes. Further responses wait unencoded. */
  static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

  private final ServerContext serverContext;
  private final ChannelGroup connections =
      new DefaultChannelGroup("connections", GlobalEventExecutor.INSTANCE);

  public ConnectionAcceptor(
      ServerConfig config,
      NodeIdentity identity,
      ServerServices services,
      ClientAuthenticator authenticator,
      HybridClock clock,
      Ticker ticker) {
    this.serverContext =
        new ServerContext(config, identity, services, authenticator, clock, ticker);
  }

  ServerConfig config() {
    return serverContext.config();
  }

  Ticker ticker() {
    return serverContext.ticker();
  }

  /** All open connections. */
  ChannelGroup group() {
    return connections;
  }

  /** Encodes the only frame that a rejected connection gets. */
  ByteBuf refusal(ByteBufAllocator allocator, ErrorCode code, String message) {
    ResponseFrame frame =
        new ResponseFrame(
            0, serverContext.clockMicros(), new Reply.Refused(code, message, Duration.ZERO));
    int size = Codec.sizeOf(frame);
    ByteBuf bytes = allocator.buffer(size);
    Codec.encode(frame, bytes.internalNioBuffer(0, size));
    return bytes.writerIndex(size);
  }

  /** Returns a handler that sets up a new connection, or rejects it at the connection limit. */
  ChannelHandler initializer() {
    return new Initializer();
  }

  /**
   * Publishes a range table. Subscribed clients get it before any response created after this call.
   */
  public void serveBy(RangeTable table) {
    serverContext.serveBy(table);
    connections.forEach(connection -> connection.pipeline().fireUserEventTriggered(TABLE));
  }

  /** The number of open connections. */
  public int connections() {
    return connections.size();
  }

  /** Bytes of answers that clients have not read. */
  long unsentBytes() {
    return serverContext.unsentBytes().taken();
  }

  /** Bytes held for partially received frames. */
  long halfReadBytes() {
    return serverContext.halfReadBytes().taken();
  }

  public boolean isDraining() {
    return serverContext.isDraining();
  }

  /** Refuses new connections and requests. Each connection closes after its last response. */
  public void drain() {
    serverContext.drain();
    connections.forEach(connection -> connection.pipeline().fireUserEventTriggered(DRAIN));
  }

  /** Registers the {@link ServerMetrics}. */
  public void registerMetrics(MeterRegistry registry) {
    serverContext
        .metrics()
        .register(registry, connections::size, serverContext.unsentBytes()::taken);
  }

  private final class Initializer extends ChannelInitializer<Channel> {

    @Override
    protected void initChannel(Channel channel) {
      if (connections.size() >= serverContext.config().connections()
          || serverContext.isDraining()) {
        reject(channel);
        return;
      }
      connections.add(channel);
      FrameReader reader = new FrameReader(serverContext);
      channel
          .pipeline()
          .addLast(reader, new ClientConnectionHandler(serverContext, reader, channel));
    }

    private void reject(Channel channel) {
      ErrorCode code =
          serverContext.isDraining() ? ErrorCode.DRAINING : ErrorCode.TOO_MANY_CONNECTIONS;
      serverContext.metrics().refused(code);
      if (channel.pipeline().get(SslHandler.class) != null) {
        // Sending the reason would need a handshake, and the connection limit also bounds
        // handshakes.
        var _ = channel.close();
        return;
      }
      channel
          .writeAndFlush(
              refusal(
                  channel.alloc(), code, "this node accepts no more connections; use another node"))
          .addListener(ChannelFutureListener.CLOSE);
    }
  }
}

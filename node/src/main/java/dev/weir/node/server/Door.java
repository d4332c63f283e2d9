package dev.weir.node.server;

import dev.weir.client.protocol.Codec;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.HybridClock;
import dev.weir.messages.Ticker;
import dev.weir.node.access.Guard;
import dev.weir.topology.RangeTable;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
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
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;

/**
 * A node's door: lets connections in, however their bytes come, and tells all of them what all must
 * know. {@link WeirServer} brings those of sockets, {@link HandFedServer} those that are fed by
 * hand. Any thread; nothing blocks.
 */
public final class Door {

  /** The event that tells a connection to drain. */
  static final Object DRAIN = new Object();

  /** The event that tells a connection that the table is another. */
  static final Object TABLE = new Object();

  /** How much is encoded for a connection before it takes some; other answers wait. */
  static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

  private final Desk desk;
  private final ChannelGroup connections =
      new DefaultChannelGroup("connections", GlobalEventExecutor.INSTANCE);

  /** A door that nobody has come to yet, and that is open to everybody. */
  public Door(
      ServerConfig config, Identity identity, Services services, HybridClock clock, Ticker ticker) {
    this(config, identity, services, Guard.open(), clock, ticker);
  }

  /**
   * A door that nobody has come to yet.
   *
   * @param guard judges whoever comes, and what he asks
   */
  public Door(
      ServerConfig config,
      Identity identity,
      Services services,
      Guard guard,
      HybridClock clock,
      Ticker ticker) {
    this.desk = new Desk(config, identity, services, guard, clock, ticker);
  }

  ServerConfig config() {
    return desk.config();
  }

  Ticker ticker() {
    return desk.ticker();
  }

  /** All connections that are open. */
  ChannelGroup group() {
    return connections;
  }

  /** All that is said over a connection that is not taken. */
  ByteBuf refusal(ByteBufAllocator allocator, ErrorCode code, String message) {
    ResponseFrame frame =
        new ResponseFrame(0, desk.clockMicros(), new Reply.Refused(code, message, Duration.ZERO));
    int size = Codec.sizeOf(frame);
    ByteBuf bytes = allocator.buffer(size);
    Codec.encode(frame, bytes.internalNioBuffer(0, size));
    return bytes.writerIndex(size);
  }

  /** Prepares a new connection, or refuses it when there are too many; one for each channel. */
  ChannelHandler entrance() {
    return new Entrance();
  }

  /**
   * Serves by this table from here on: clients that follow the table get it before the answers that
   * were made after this call.
   */
  public void serveBy(RangeTable table) {
    desk.serveBy(table);
    connections.forEach(connection -> connection.pipeline().fireUserEventTriggered(TABLE));
  }

  /** Connections open now. */
  public int connections() {
    return connections.size();
  }

  /** Bytes of answers that clients have not read. */
  long unsentBytes() {
    return desk.unsentBytes().taken();
  }

  /** Bytes of frames of which only a part has come. */
  long halfReadBytes() {
    return desk.halfReadBytes().taken();
  }

  public boolean isDraining() {
    return desk.isDraining();
  }

  /**
   * Takes no new connections and requests from here on; each connection is closed when the last
   * answer in flight is out.
   */
  public void drain() {
    desk.drain();
    connections.forEach(connection -> connection.pipeline().fireUserEventTriggered(DRAIN));
  }

  /** Exports connections, answers and refusals. */
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("weir.server.connections", connections, ChannelGroup::size)
        .description("Connections open")
        .register(registry);
    Gauge.builder("weir.server.unsent", desk.unsentBytes(), ByteBudget::taken)
        .description("Bytes of answers that clients have not read")
        .baseUnit("bytes")
        .register(registry);
    FunctionCounter.builder("weir.server.answers", desk.counters(), Counters::answers)
        .description("Requests answered, or refused")
        .register(registry);
    FunctionCounter.builder("weir.server.shared.answers", desk.counters(), Counters::sharedAnswers)
        .description("Answers whose messages were encoded once for many")
        .register(registry);
    FunctionCounter.builder("weir.server.shared.bytes", desk.counters(), Counters::sharedBytes)
        .description("Bytes of messages sent from what was encoded once for many")
        .baseUnit("bytes")
        .register(registry);
    FunctionCounter.builder(
            "weir.server.requests.uncleared", desk.counters(), Counters::unclearedRequests)
        .description("Requests refused because of who asked: expired, revoked, or not allowed to")
        .register(registry);
    for (ErrorCode code : ErrorCode.values()) {
      FunctionCounter.builder(
              "weir.server.connections.refused",
              desk.counters(),
              counters -> counters.refusals(code))
          .description("Connections refused or cut, by reason")
          .tag("code", code.name())
          .register(registry);
    }
  }

  private final class Entrance extends ChannelInitializer<Channel> {

    @Override
    protected void initChannel(Channel channel) {
      if (connections.size() >= desk.config().connections() || desk.isDraining()) {
        turnAway(channel);
        return;
      }
      connections.add(channel);
      FrameReader reader = new FrameReader(desk);
      channel
          .pipeline()
          .addLast(reader)
          .addLast(new FlowControlHandler())
          .addLast(new Connection(desk, reader, channel));
    }

    private void turnAway(Channel channel) {
      ErrorCode code = desk.isDraining() ? ErrorCode.DRAINING : ErrorCode.TOO_MANY_CONNECTIONS;
      desk.counters().refused(code);
      if (channel.pipeline().get(SslHandler.class) != null) {
        // To say it would take a handshake, of which there may be no more than connections.
        var _ = channel.close();
        return;
      }
      channel
          .writeAndFlush(
              refusal(channel.alloc(), code, "this node takes no more connections; ask another"))
          .addListener(ChannelFutureListener.CLOSE);
    }
  }
}

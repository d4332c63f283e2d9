package dev.weir.node.cql.upstream;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.Options;
import dev.weir.messages.Ticker;
import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.FrameDecoder;
import dev.weir.node.cql.protocol.FrameWriter;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.protocol.TimeoutTerms;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * One socket to one database node. It has its own stream ids, because a driver may use all 32,768.
 * It reads answers even while its driver does not, because other drivers may be waiting for them.
 *
 * <p>No request gets stream 0. Databases send errors there that belong to the connection, or to a
 * request on another stream.
 */
final class DatabaseConnection extends ChannelInboundHandlerAdapter
    implements FrameDecoder.Listener {
  private static final int STREAMS = 32_768;

  /** Smaller answers need no reservation, because the number of connections bounds them. */
  private static final int LARGE_ANSWER_BYTES = 16 * 1024;

  /** The longest wait for a statement with USING TIMEOUT. The database enforces the clause. */
  private static final Duration CLAUSE_TIMEOUT = Duration.ofDays(1);

  /** Requests that see no byte from the database for this long trigger a heartbeat. */
  private static final Duration SUSPICIOUS_SILENCE = Duration.ofMillis(500);

  /** Receives what belongs to no single request. */
  interface Listener {
    void onEvent(Frame event);

    TimeoutTerms termsOf(Frame request);

    /** Called once. The listener takes over the unanswered requests. */
    void onClosed(DatabaseConnection connection, List<UpstreamRequest> unanswered, String reason);
  }

  /**
   * A request that waits for its answer.
   *
   * @param extended whether its deadline already allows for USING TIMEOUT
   */
  private record Sent(UpstreamRequest request, boolean extended) {}

  private final InetSocketAddress address;
  private final DatabaseConnector.Limits limits;
  private final Semaphore arrivingBytes;
  private final Ticker ticker;
  private final Listener listener;
  private final FrameDecoder decoder = new FrameDecoder(this);
  private final Map<Integer, Sent> inFlight = new LinkedHashMap<>();

  /** Includes the streams of timed-out requests, whose answers may still come. */
  private final BitSet usedStreams = new BitSet();

  private @Nullable Channel channel;
  private @Nullable FrameWriter writer;
  private int reservedBytes;
  private long unsentBytes;
  private long silentSinceNanos;
  private boolean awaitsHeartbeat;
  private boolean closed;

  /** The latest protocol error on stream 0, which says why the database closes the connection. */
  private String complaint = "";

  DatabaseConnection(
      InetSocketAddress address,
      DatabaseConnector.Limits limits,
      Semaphore arrivingBytes,
      Ticker ticker,
      Listener listener) {
    this.address = address;
    this.limits = limits;
    this.arrivingBytes = arrivingBytes;
    this.ticker = ticker;
    this.listener = listener;
  }

  InetSocketAddress address() {
    return address;
  }

  void send(UpstreamRequest request) {
    int stream = usedStreams.nextClearBit(1);
    if (closed || stream >= STREAMS) {
      close("too many requests are unanswered");
      request.refuse("the database connection is closed");
      return;
    }
    if (usedStreams.isEmpty()) {
      silentSinceNanos = ticker.nanos();
    }
    usedStreams.set(stream);
    inFlight.put(stream, new Sent(request, false));
    if (writer != null) {
      writer.write(stream, request.frame());
    }
  }

  /** Sends OPTIONS, unless one is under way. Databases reject it during a login. */
  void heartbeat(int version) {
    if (!awaitsHeartbeat
        && inFlight.values().stream()
            .noneMatch(sent -> sent.request().frame().opcode() == Opcode.AUTH_RESPONSE)) {
      awaitsHeartbeat = true;
      silentSinceNanos = ticker.nanos();
      send(
          new UpstreamRequest(
              MessageCodec.encode(version, Options.INSTANCE),
              RequestKind.READ,
              _ -> awaitsHeartbeat = false,
              silentSinceNanos + limits.timeoutNanos(RequestKind.READ),
              true));
    }
  }

  /**
   * Times requests out, and closes the connection if the node ignores a heartbeat for half the
   * request timeout.
   */
  void tick(int version) {
    long now = ticker.nanos();
    if (awaitsHeartbeat && now - silentSinceNanos > limits.requestTimeout().toNanos() / 2) {
      close("it does not answer a heartbeat");
    } else if (!inFlight.isEmpty() && now - silentSinceNanos > SUSPICIOUS_SILENCE.toNanos()) {
      heartbeat(version);
    }
    inFlight.replaceAll((_, sent) -> extendedIfAsked(sent, now));
    List<UpstreamRequest> expired = new ArrayList<>();
    inFlight
        .values()
        .removeIf(sent -> sent.request().isOverdue(now) && expired.add(sent.request()));
    if (expired.stream().anyMatch(request -> request.kind().isExclusive())) {
      close("its keyspace or login is unknown after a timeout");
    } else if (!expired.isEmpty() && unsentBytes > 0) {
      // A timed-out request must not stay queued, outside every limit.
      close("it reads requests too slowly");
    }
    for (UpstreamRequest request : expired) {
      Frame frame = request.frame();
      request
          .callback()
          .accept(ErrorFrames.timeout(frame, request.kind(), listener.termsOf(frame)));
    }
  }

  private Sent extendedIfAsked(Sent sent, long now) {
    UpstreamRequest request = sent.request();
    return request.isOverdue(now)
            && !sent.extended()
            && listener.termsOf(request.frame()).setByStatement()
        ? new Sent(request.withDeadline(now + CLAUSE_TIMEOUT.toNanos()), true)
        : sent;
  }

  void close(String reason) {
    if (closed) {
      return;
    }
    closed = true;
    releaseReservation();
    if (channel != null) {
      var _ = channel.close();
    }
    List<UpstreamRequest> unanswered = inFlight.values().stream().map(Sent::request).toList();
    inFlight.clear();
    listener.onClosed(this, unanswered, reason);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = context.channel();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    FrameWriter connected =
        new FrameWriter(context.channel(), (_, _) -> {}, bytes -> unsentBytes = bytes);
    inFlight.forEach((stream, sent) -> connected.write(stream, sent.request().frame()));
    writer = connected;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    silentSinceNanos = ticker.nanos();
    decoder.decode((ByteBuf) bytes);
  }

  @Override
  public boolean onHeader(Frame header, long length) {
    if (closed || length <= LARGE_ANSWER_BYTES) {
      return !closed;
    }
    if (length > limits.answerBytes()) {
      finish(header.stream()).ifPresent(request -> refuseOversized(request, length));
      return false;
    }
    if (!arrivingBytes.tryAcquire((int) length)) {
      finish(header.stream())
          .ifPresent(request -> request.fail("too many large answers are arriving (cql.buffer)"));
      return false;
    }
    reservedBytes = (int) length;
    return true;
  }

  private void refuseOversized(UpstreamRequest request, long length) {
    String reason =
        "the answer has %d bytes, the limit is %d: use a smaller page size, or raise cql.buffer and the heap"
            .formatted(length, limits.answerBytes());
    if (request.kind() == RequestKind.WRITE) {
      // INVALID would claim that the write had no effect.
      request.fail(reason);
    } else {
      request.callback().accept(ErrorFrames.invalid(request.frame(), reason));
    }
  }

  @Override
  public void onFrame(Frame frame) {
    releaseReservation();
    if (frame.opcode() == Opcode.EVENT) {
      listener.onEvent(frame);
    } else if (frame.stream() == 0) {
      // The database may have shed the heartbeat, and is alive in any case.
      awaitsHeartbeat = false;
      if (frame.errorCode() == ErrorCode.PROTOCOL_ERROR) {
        complaint = ": " + frame.errorText();
      }
    } else {
      finish(frame.stream()).ifPresent(request -> request.callback().accept(frame));
    }
  }

  /** Frees a stream, and returns its request unless that has timed out. */
  private Optional<UpstreamRequest> finish(int stream) {
    usedStreams.clear(stream);
    return Optional.ofNullable(inFlight.remove(stream)).map(Sent::request);
  }

  private void releaseReservation() {
    if (reservedBytes > 0) {
      arrivingBytes.release(reservedBytes);
      reservedBytes = 0;
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (writer != null) {
      writer.flushSoon();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    close("it closed the connection" + complaint);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(cause.toString());
  }
}

package dev.weir.node.database.driver;

import com.datastax.oss.driver.internal.core.channel.ChannelFactory;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers why the latest connection to each database node has failed before its first answer. The
 * driver only calls such a node down, whether it is dead or has a certificate that Weir refuses.
 * Each new reason is logged once. Thread-safe.
 */
final class ConnectFailures {

  private static final Logger log = LoggerFactory.getLogger(ConnectFailures.class);

  private final Map<SocketAddress, Throwable> failures = new ConcurrentHashMap<>();

  /** A failure's reason and time, by the clock of its connection's event loop. */
  private record Reason(String text, Ticker clock, long nanos) {}

  /** Outlasts the node's recovery. */
  private final Map<SocketAddress, Reason> reasons = new ConcurrentHashMap<>();

  /** Empty once the node has answered again. */
  Optional<Throwable> of(SocketAddress node) {
    return Optional.ofNullable(failures.get(node));
  }

  /** Returns a node's latest failure, however long ago that was. */
  Optional<NodeConnections.Failure> last(SocketAddress node) {
    return Optional.ofNullable(reasons.get(node))
        .map(reason ->
            new NodeConnections.Failure(
                reason.text(), Duration.ofNanos(reason.clock().nanoTime() - reason.nanos())));
  }

  void addTo(Channel channel) {
    channel
        .pipeline()
        .addBefore(
            ChannelFactory.INFLIGHT_HANDLER_NAME,
            "connectFailures",
            new Connection(channel.eventLoop().ticker()));
  }

  /** Runs on its channel's event loop. */
  private final class Connection extends ChannelDuplexHandler {
    private final Ticker clock;

    /** Null once the connection has had an answer or a failure. */
    private @Nullable InetSocketAddress opening;

    Connection(Ticker clock) {
      this.clock = clock;
    }

    @Override
    public void connect(
        ChannelHandlerContext context,
        SocketAddress remote,
        @Nullable SocketAddress local,
        ChannelPromise promise) {
      opening = (InetSocketAddress) remote;
      var _ = context.connect(remote, local, promise.addListener(done -> onFailure(done.cause())));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        onFailure(handshake.cause());
      }
      context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      onFailure(failure);
      context.fireExceptionCaught(failure);
    }

    /** The driver closes a silent connection, and passes no error through the pipeline. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (opening != null) {
        onFailure(new IOException("it accepts connections, but does not answer"));
      }
      context.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (opening != null) {
        failures.remove(opening);
        opening = null;
      }
      context.fireChannelRead(message);
    }

    private void onFailure(@Nullable Throwable failure) {
      InetSocketAddress node = opening;
      if (failure == null || node == null) {
        return;
      }
      opening = null;
      reasons.put(node, new Reason(ConnectErrors.reasonOf(failure), clock, clock.nanoTime()));
      Throwable earlier = failures.put(node, failure);
      if (earlier == null || !Objects.equals(earlier.getMessage(), failure.getMessage())) {
        log.warn(
            "cannot connect to database node {}: {}",
            ConnectErrors.nameOf(node),
            ConnectErrors.reasonOf(failure));
      }
    }
  }
}

package dev.weir.node.proxy;

import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.eventloops.TlsHandshakePool;
import dev.weir.node.proxy.frontend.ConnectionTimers;
import dev.weir.node.proxy.statistics.CqlMetrics.Refusal;
import dev.weir.node.proxy.steps.EndpointContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Accepts an endpoint's connections, and keeps them until they end. Thread-safe. */
final class DriverConnections implements AutoCloseable {
  final Set<DriverConnection> all = ConcurrentHashMap.newKeySet();
  final WriteFence fence;

  private final EventLoops loops;
  private final List<ConnectionTimers> timers;
  private final TlsHandshakePool handshakes =
      new TlsHandshakePool(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

  /** Each connection lowers it by one, so that a stop can wait for all. */
  private final Semaphore absent = new Semaphore(Integer.MAX_VALUE);

  private volatile boolean refusesNew;

  DriverConnections(EventLoops loops) {
    this.loops = loops;
    this.fence = new WriteFence(all, loops.loop(0));
    this.timers =
        IntStream.range(0, loops.count())
            .mapToObj(index -> new ConnectionTimers(loops.loop(index), DriverConnection.TICK))
            .toList();
  }

  /** Returns the first handler of each accepted channel. */
  ChannelHandler acceptor(EndpointContext context) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        accept(context, channel);
      }
    };
  }

  private void accept(EndpointContext context, Channel channel) {
    if (refusesNew || context.topology().get().isLeaving() || !absent.tryAcquire()) {
      refuse(context, channel, Refusal.DRAINING);
      return;
    }
    var connection =
        new DriverConnection(
            context,
            channel,
            timers.get(loops.currentIndex()),
            fence::isClosed,
            ended -> {
              context.permits().onEnded(channel);
              all.remove(ended);
              absent.release();
            });
    all.add(connection);
    channel.pipeline().addLast(connection);
    context.access().encrypt(channel, handshakes);
    context
        .permits()
        .onAccepted(channel)
        .ifPresent(oldest -> refuse(context, oldest, Refusal.CONNECTIONS));
  }

  private static void refuse(EndpointContext context, Channel channel, Refusal reason) {
    context.metrics().refused(reason);
    var _ = channel.close();
  }

  void refuseNew() {
    refusesNew = true;
  }

  /** Runs an action on each connection's event loop. */
  void forEach(Consumer<DriverConnection> action) {
    all.forEach(each -> each.channel().eventLoop().execute(() -> action.accept(each)));
  }

  /** Blocks until all connections have ended, for at most {@code limit}. */
  void awaitNone(Duration limit) {
    try {
      if (absent.tryAcquire(Integer.MAX_VALUE, limit.toNanos(), TimeUnit.NANOSECONDS)) {
        absent.release(Integer.MAX_VALUE);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    handshakes.close();
  }
}

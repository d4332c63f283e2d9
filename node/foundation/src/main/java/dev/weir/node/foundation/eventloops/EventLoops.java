package dev.weir.node.foundation.eventloops;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Netty event loops, by default one per processor. Nothing that runs on them may block.
 *
 * <p>A component closes the loops that it is given. Use {@link #lent} to share them. Thread-safe.
 */
public final class EventLoops implements AutoCloseable {

  /** Returned by {@link #currentIndex} on any other thread. */
  public static final int NOT_A_LOOP = -1;

  private static final Logger log = LoggerFactory.getLogger(EventLoops.class);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(5);

  /**
   * Each loop keeps up to 8 MiB of free network buffers, under the limits of {@code jvm.options}.
   * With one loop for this much direct memory, all loops together keep at most a quarter of it.
   */
  private static final long DIRECT_BYTES_PER_LOOP = 32 << 20;

  private final Transport transport;
  private final EventLoopGroup group;
  private final List<EventLoop> each;
  private final IntSupplier currentIndex;
  private final Supplier<Bootstrap> sockets;
  private final boolean lent;

  private EventLoops(
      Transport transport,
      EventLoopGroup group,
      List<EventLoop> each,
      IntSupplier currentIndex,
      Supplier<Bootstrap> sockets,
      boolean lent) {
    this.transport = transport;
    this.group = group;
    this.each = each;
    this.currentIndex = currentIndex;
    this.sockets = sockets;
    this.lent = lent;
  }

  /**
   * Starts one thread per processor, named after {@code name}, as far as the direct memory allows.
   */
  public static EventLoops start(String name) {
    int processors = Runtime.getRuntime().availableProcessors();
    int threads = countFor(processors, PlatformDependent.maxDirectMemory());
    if (threads < processors) {
      log.info(
          "{} event loops serve {} processors, because each needs {} MiB of direct memory; for"
              + " more, raise WEIR_HEAP and any -XX:MaxDirectMemorySize",
          threads,
          processors,
          DIRECT_BYTES_PER_LOOP >> 20);
    }
    return start(name, threads);
  }

  static int countFor(int processors, long directBytes) {
    return Math.clamp(directBytes / DIRECT_BYTES_PER_LOOP, 1, processors);
  }

  /** Starts a given number of threads, for lightly used sockets. */
  public static EventLoops start(String name, int threads) {
    Transport transport = Transport.best();
    EventLoopGroup group =
        new MultiThreadIoEventLoopGroup(
            threads, new DefaultThreadFactory(name, true), transport.handlers());
    List<EventLoop> each = new ArrayList<>();
    FastThreadLocal<Integer> number = new FastThreadLocal<>();
    for (EventExecutor executor : group) {
      int own = each.size();
      each.add((EventLoop) executor);
      executor.execute(() -> number.set(own));
    }
    return new EventLoops(
        transport,
        group,
        List.copyOf(each),
        () -> Objects.requireNonNullElse(number.getIfExists(), NOT_A_LOOP),
        () -> new Bootstrap().channel(transport.caller()),
        false);
  }

  /**
   * Wraps loops that the simulator drives. They cannot listen at a port.
   *
   * @param sockets implements {@link #bootstrap}
   */
  public static EventLoops simulated(List<EventLoop> loops, Supplier<Bootstrap> sockets) {
    IntSupplier running =
        () ->
            IntStream.range(0, loops.size())
                .filter(index -> loops.get(index).inEventLoop())
                .findFirst()
                .orElse(NOT_A_LOOP);
    return new EventLoops(Transport.NIO, loops.getFirst(), loops, running, sockets, true);
  }

  /** A view of the same threads whose {@link #close} does nothing. */
  public EventLoops lent() {
    return new EventLoops(transport, group, each, currentIndex, sockets, true);
  }

  /** Returns a new bootstrap for an outgoing connection on one of these loops. */
  public Bootstrap bootstrap(EventLoop loop) {
    return sockets.get().group(loop);
  }

  public Transport transport() {
    return transport;
  }

  public EventLoopGroup group() {
    return group;
  }

  public int count() {
    return each.size();
  }

  /** The loop with this zero-based index. */
  public EventLoop loop(int which) {
    return each.get(which);
  }

  /** The index of the calling thread's loop, or {@link #NOT_A_LOOP}. */
  public int currentIndex() {
    return currentIndex.getAsInt();
  }

  /** Runs a task on a loop, at once if the caller is on it. A loop that is stopping takes none. */
  public static void runOn(EventLoop loop, Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
    } else if (!loop.isShuttingDown()) {
      loop.execute(task);
    }
  }

  /** Stops the threads and waits up to five seconds for them. */
  @Override
  public void close() {
    if (!lent) {
      group
          .shutdownGracefully(0, STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
          .awaitUninterruptibly(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }
  }
}

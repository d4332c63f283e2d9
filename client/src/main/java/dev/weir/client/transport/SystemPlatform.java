package dev.weir.client.transport;

import dev.weir.messages.Ticker;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The production platform: NIO sockets, one daemon thread per client, and two executors that all
 * clients of the process share. Tests can replace the clocks and the randomness.
 */
public record SystemPlatform(Ticker ticker, InstantSource wall, RandomGenerator random)
    implements Ground {

  /** How many callbacks may block without delaying others. */
  public static final int MAX_CALLBACKS = 64;

  private static final int MAX_BACKGROUND = 16;
  private static final Duration IDLE = Duration.ofSeconds(5);

  /** The default callback executor. */
  public static final Executor CALLBACKS = growing("weir-callback", MAX_CALLBACKS);

  /** Reads and verifies certificates, and runs callbacks that the configured executor rejects. */
  private static final Executor BACKGROUND = growing("weir-client-chore", MAX_BACKGROUND);

  /** Uses secure randomness, as needed for unique lease holder ids. */
  public static SystemPlatform withSecureRandom() {
    return new SystemPlatform(System::nanoTime, InstantSource.system(), new SecureRandom());
  }

  /** Uses cheap randomness, sufficient for jitter. */
  public static SystemPlatform withFastRandom() {
    return new SystemPlatform(System::nanoTime, InstantSource.system(), new SplittableRandom());
  }

  @Override
  public Executor spare() {
    return BACKGROUND;
  }

  @Override
  public Names names() {
    return new SystemHostResolver();
  }

  @Override
  public Driver driver(Turns turns) {
    return new SystemLoopDriver(turns, ticker);
  }

  /**
   * Creates an executor for tasks that may block. It grows to a maximum before tasks queue. The
   * common pool is unsuitable: it has one thread on two processors, and other code may block it.
   * Fork-join pools accept a task in a tenth of the time that other pools need to wake a thread.
   */
  private static Executor growing(String name, int max) {
    AtomicInteger count = new AtomicInteger();
    ForkJoinPool.ForkJoinWorkerThreadFactory threads =
        pool -> {
          ForkJoinWorkerThread thread =
              ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
          thread.setName(name + "-" + count.incrementAndGet());
          return thread;
        };
    return new ForkJoinPool(
        max,
        threads,
        null, // The default uncaught-exception handler.
        true,
        0,
        max,
        1,
        pool -> true,
        IDLE.toSeconds(),
        TimeUnit.SECONDS);
  }

  /** Resolves hosts on separate threads, because the system resolver blocks. */
  private static final class SystemHostResolver implements Names {

    private static final int MAX_LOOK_UPS = 8;

    private final ThreadPoolExecutor threads;

    SystemHostResolver() {
      // The queue holds at most one lookup per endpoint.
      threads =
          new ThreadPoolExecutor(
              MAX_LOOK_UPS,
              MAX_LOOK_UPS,
              1,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>(),
              SystemHostResolver::thread);
      threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public void lookUp(
        String host, Consumer<List<InetAddress>> found, Consumer<UnknownHostException> unknown) {
      try {
        threads.execute(() -> answer(host, found, unknown));
      } catch (OutOfMemoryError e) {
        // No thread can be started. The next connection attempt resolves the host again.
        unknown.accept(new UnknownHostException("%s: %s".formatted(host, e.getMessage())));
      }
    }

    private static void answer(
        String host, Consumer<List<InetAddress>> found, Consumer<UnknownHostException> unknown) {
      List<InetAddress> addresses;
      try {
        addresses = List.of(InetAddress.getAllByName(host));
      } catch (UnknownHostException e) {
        unknown.accept(e);
        return;
      }
      found.accept(addresses);
    }

    @Override
    public void close() {
      threads.shutdown();
    }

    private static Thread thread(Runnable task) {
      Thread thread = new Thread(task, "weir-client-look-up");
      thread.setDaemon(true);
      return thread;
    }
  }
}

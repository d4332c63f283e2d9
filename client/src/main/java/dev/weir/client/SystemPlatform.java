package dev.weir.client;

import dev.weir.messages.Ticker;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The production platform: NIO sockets and one daemon thread per client. Tests can replace the
 * clocks and the randomness.
 */
record SystemPlatform(Ticker ticker, InstantSource wall, RandomGenerator random) implements Ground {

  /** Uses secure randomness, as needed for unique lease holder ids. */
  static SystemPlatform withSecureRandom() {
    return new SystemPlatform(System::nanoTime, InstantSource.system(), new SecureRandom());
  }

  /** Uses cheap randomness, sufficient for jitter. */
  static SystemPlatform withFastRandom() {
    return new SystemPlatform(System::nanoTime, InstantSource.system(), new SplittableRandom());
  }

  @Override
  public Executor spare() {
    return SharedExecutors.BACKGROUND;
  }

  @Override
  public Names names() {
    return new SystemHostResolver();
  }

  @Override
  public Driver driver(Turns turns) {
    return new SystemLoopDriver(turns, ticker);
  }

  /** The identity hash. Use it only for hash table slots, because it is not deterministic. */
  static int identityOf(Object object) {
    return System.identityHashCode(object);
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

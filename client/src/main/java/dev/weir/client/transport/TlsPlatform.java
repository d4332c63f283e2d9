package dev.weir.client.transport;

import dev.weir.client.tls.Tls;
import dev.weir.messages.Ticker;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** Wraps the client's platform (its clocks, sockets and I/O thread) so that its sockets use TLS. */
record TlsPlatform(Ground platform, Tls tls) implements Ground {

  @Override
  public Ticker ticker() {
    return platform.ticker();
  }

  @Override
  public InstantSource wall() {
    return platform.wall();
  }

  @Override
  public RandomGenerator random() {
    return platform.random();
  }

  @Override
  public Executor spare() {
    return platform.spare();
  }

  @Override
  public Names names() {
    return platform.names();
  }

  @Override
  public Driver driver(Turns turns) {
    return new TlsLoopDriver(platform, tls, turns);
  }

  /**
   * Wraps a driver to run certificate work in the background and deliver its results before each
   * iteration of the event loop. That work takes milliseconds and must not delay other connections.
   */
  private static final class TlsLoopDriver implements Driver, Turns, TlsSocket.Offloader {

    private final Tls tls;
    private final Turns turns;
    private final Executor spare;
    private final Driver driver;

    /** The callbacks of finished background work; at most one per connecting socket. */
    private final Queue<Runnable> done = new ConcurrentLinkedQueue<>();

    TlsLoopDriver(Ground platform, Tls tls, Turns turns) {
      this.tls = tls;
      this.turns = turns;
      this.spare = platform.spare();
      this.driver = platform.driver(this);
    }

    @Override
    public void run(Runnable work, Runnable then) {
      spare.execute(() -> {
        work.run();
        done.add(then);
        driver.wake();
      });
    }

    @Override
    public Socket socket(Watcher watcher) throws IOException {
      return new TlsSocket(tls, driver, watcher, this);
    }

    @Override
    public void turn() {
      for (Runnable then = done.poll(); then != null; then = done.poll()) {
        then.run();
      }
      turns.turn();
    }

    @Override
    public long leftNanos() {
      return done.isEmpty() ? turns.leftNanos() : 0;
    }

    @Override
    public void end() {
      turns.end();
    }

    @Override
    public void start() {
      driver.start();
    }

    @Override
    public void wake() {
      driver.wake();
    }

    @Override
    public void stop() {
      driver.stop();
    }

    @Override
    public boolean mustNotWait() {
      return driver.mustNotWait();
    }
  }
}

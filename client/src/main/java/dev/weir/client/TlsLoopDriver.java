package dev.weir.client;

import dev.weir.client.tls.Tls;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Wraps a driver to run certificate work in the background and deliver its results before each
 * turn. That work takes milliseconds and must not delay other connections.
 */
final class TlsLoopDriver implements Ground.Driver, Ground.Turns, TlsSocket.Offloader {

  private final Tls tls;
  private final Ground.Turns turns;
  private final Executor spare;
  private final Ground.Driver driver;

  /** At most one entry per connecting socket. */
  private final Queue<Runnable> done = new ConcurrentLinkedQueue<>();

  TlsLoopDriver(Ground ground, Tls tls, Ground.Turns turns) {
    this.tls = tls;
    this.turns = turns;
    this.spare = ground.spare();
    this.driver = ground.driver(this);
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
  public Ground.Socket socket(Ground.Watcher watcher) throws IOException {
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

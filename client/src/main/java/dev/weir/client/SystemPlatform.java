package dev.weir.client;

import dev.weir.messages.Ticker;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * The production platform: NIO sockets and one daemon thread per client. Tests can replace the
 * clocks and the randomness.
 */
record SystemPlatform(Ticker ticker, InstantSource wall, RandomGenerator random) implements Ground {

  /** Uses secure randomness, as needed for unique lease holder ids. */
  static SystemPlatform unique() {
    return new SystemPlatform(System::nanoTime, InstantSource.system(), new SecureRandom());
  }

  /** Uses cheap randomness, sufficient for jitter. */
  static SystemPlatform usual() {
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
}

package dev.weir.node;

import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.TestInfo;

/**
 * Chooses the seed of a randomised test. The seed is fixed, so that a commit always gives the same
 * result. At {@linkplain TestScale full scale} each run gets a fresh one.
 */
public final class TestSeeds {

  /** Sets the seed of every test, to repeat a failure. */
  private static final String PROPERTY = "weir.test.seed";

  private static final long FIXED = 1;

  /** Keeps fresh seeds short enough to type. */
  private static final long FRESH_BOUND = 1L << 32;

  private TestSeeds() {}

  /** Returns a seed for the test, and prints the option that repeats it. */
  public static long of(TestInfo test) {
    long fresh = ThreadLocalRandom.current().nextLong(FRESH_BOUND);
    long seed = Long.getLong(PROPERTY, TestScale.pick(FIXED, fresh));
    System.out.printf("%s: -D%s=%d%n", test.getDisplayName(), PROPERTY, seed);
    return seed;
  }
}

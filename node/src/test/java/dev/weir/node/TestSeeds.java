package dev.weir.node;

import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.TestInfo;

/**
 * Chooses the seed of a randomised test. A test that CI runs gets a fixed seed, so that a commit
 * always gives the same result. A long test outside the core gets a fresh one in each run.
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
    long seed = Long.getLong(PROPERTY, forTags(test.getTags()));
    System.out.printf("%s: -D%s=%d%n", test.getDisplayName(), PROPERTY, seed);
    return seed;
  }

  static long forTags(Set<String> tags) {
    boolean isFresh = tags.contains("long") && !tags.contains("core");
    return isFresh ? ThreadLocalRandom.current().nextLong(FRESH_BOUND) : FIXED;
  }
}

package dev.weir.node;

import java.time.Duration;

/**
 * Keeps the machine's speed out of the verdict of a test on real processes. Tests in virtual time
 * check the deadlines. {@code -Dweir.timings} enforces them on real processes too, which needs an
 * idle machine.
 */
public final class TestTimings {

  /** What has not happened within this time has failed, on any machine. */
  public static final Duration EVENTUALLY = Duration.ofMinutes(2);

  private TestTimings() {}

  public static boolean areEnforced() {
    return System.getProperty("weir.timings") != null;
  }

  /** Returns {@code promised} if timings are enforced, and otherwise {@link #EVENTUALLY}. */
  public static Duration limit(Duration promised) {
    return areEnforced() ? promised : EVENTUALLY;
  }
}

package dev.weir.node.embedded;

import java.util.random.RandomGenerator;

/**
 * Picks random addresses in 127/8, which is all loopback on Linux. Independent databases can then
 * run side by side on the standard ports.
 */
final class LoopbackAddress {
  private LoopbackAddress() {}

  /** Avoids 127.0.*.* and 127.1.*.*, which are often assigned by hand. */
  static String random(RandomGenerator random) {
    return "127.%d.%d.%d"
        .formatted(random.nextInt(2, 255), random.nextInt(256), random.nextInt(1, 255));
  }
}

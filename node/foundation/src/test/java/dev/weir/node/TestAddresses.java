package dev.weir.node;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Hands out loopback addresses and ports, so that tests can run side by side. */
public final class TestAddresses {

  /** A test derives ports from its base: JGroups, for example, adds 1,000. */
  private static final int BLOCK = 1_500;

  /** The last block ends below Linux's ephemeral ports. */
  private static final int BLOCKS = 15;

  private static final int FIRST_PORT = 10_000 + (int) (ProcessHandle.current().pid() % 200);
  private static final AtomicInteger NEXT_BLOCK = new AtomicInteger();

  private TestAddresses() {}

  /** Returns a random prefix such as {@code 127.83.5.}, to which the test appends 1 to 254. */
  public static String network() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return "127.%d.%d.".formatted(random.nextInt(2, 255), random.nextInt(256));
  }

  /** Returns a random address, on which a server can use its default ports. */
  public static String host() {
    return network() + ThreadLocalRandom.current().nextInt(1, 255);
  }

  /** Returns the first of a block of ports, for servers that must listen on 127.0.0.1. */
  public static int basePort() {
    return FIRST_PORT + NEXT_BLOCK.getAndIncrement() % BLOCKS * BLOCK;
  }
}

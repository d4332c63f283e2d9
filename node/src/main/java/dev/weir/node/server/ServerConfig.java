package dev.weir.node.server;

import dev.weir.topology.NodeAddress;
import java.time.Duration;

/**
 * The listen address and connection limits.
 *
 * @param listen the address to bind; port 0 picks a free port
 * @param connections maximum open connections, 1 to 1,000,000; further ones get {@code
 *     TOO_MANY_CONNECTIONS}
 * @param inFlight requests per connection at which reading pauses, 1 to 65,536
 * @param helloTimeout from connecting to HELLO
 * @param frameTimeout from a frame's first byte to its last
 * @param idleTimeout closes a connection without traffic or requests in flight; clients ping more
 *     often
 * @param unwritableTimeout closes a connection that does not read its responses
 * @param memory the limits for clients that read or send slowly
 */
public record ServerConfig(
    NodeAddress listen,
    int connections,
    int inFlight,
    Duration helloTimeout,
    Duration frameTimeout,
    Duration idleTimeout,
    Duration unwritableTimeout,
    Memory memory) {

  public static final int DEFAULT_CONNECTIONS = 10_000;
  public static final int DEFAULT_IN_FLIGHT = 1_024;
  public static final Duration DEFAULT_HELLO_TIMEOUT = Duration.ofSeconds(2);
  public static final Duration DEFAULT_FRAME_TIMEOUT = Duration.ofSeconds(10);
  public static final Duration DEFAULT_IDLE_TIMEOUT = Duration.ofSeconds(60);
  public static final Duration DEFAULT_UNWRITABLE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Memory limits for slow clients, in bytes. Requests beyond them are refused as overload.
   *
   * @param unsentEach unread responses of one client; only reads are refused
   * @param unsent unread responses of all clients
   * @param halfRead partially received frames of all clients
   */
  public record Memory(long unsentEach, long unsent, long halfRead) {

    /** Large enough that a client still gets all its pages after a brief pause. */
    private static final long MOST_EACH = 32L << 20;

    /** A quarter of the heap size for unread responses, an eighth for partial frames. */
    static Memory ofProcess() {
      long all = Runtime.getRuntime().maxMemory();
      return new Memory(Math.min(MOST_EACH, all / 4), all / 4, all / 8);
    }
  }

  /** Derives the memory limits from the heap size. */
  public ServerConfig(
      NodeAddress listen,
      int connections,
      int inFlight,
      Duration helloTimeout,
      Duration frameTimeout,
      Duration idleTimeout,
      Duration unwritableTimeout) {
    this(
        listen,
        connections,
        inFlight,
        helloTimeout,
        frameTimeout,
        idleTimeout,
        unwritableTimeout,
        Memory.ofProcess());
  }

  public ServerConfig {
    if (connections < 1 || connections > 1_000_000) {
      throw new IllegalArgumentException(
          "connections %d is not within 1..1000000".formatted(connections));
    }
    if (inFlight < 1 || inFlight > 65_536) {
      throw new IllegalArgumentException("in flight %d is not within 1..65536".formatted(inFlight));
    }
  }

  /** The defaults, at an address. */
  public static ServerConfig at(NodeAddress listen) {
    return new ServerConfig(
        listen,
        DEFAULT_CONNECTIONS,
        DEFAULT_IN_FLIGHT,
        DEFAULT_HELLO_TIMEOUT,
        DEFAULT_FRAME_TIMEOUT,
        DEFAULT_IDLE_TIMEOUT,
        DEFAULT_UNWRITABLE_TIMEOUT);
  }

  ServerConfig with(Memory other) {
    return new ServerConfig(
        listen,
        connections,
        inFlight,
        helloTimeout,
        frameTimeout,
        idleTimeout,
        unwritableTimeout,
        other);
  }
}

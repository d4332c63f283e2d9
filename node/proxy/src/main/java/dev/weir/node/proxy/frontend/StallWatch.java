package dev.weir.node.proxy.frontend;

import java.time.Duration;
import java.util.Optional;

/**
 * Tells when a driver's connection has stalled. It counts ticks, so that a pause of this node
 * closes no connection. Runs on the connection's event loop.
 */
public final class StallWatch {

  /** The whole handshake may take this many request timeouts: OPTIONS, STARTUP and the login. */
  private static final int HANDSHAKE_TIMEOUTS = 3;

  private final long ticksPerTimeout;

  /** Ticks that the driver has spent on the handshake, on a frame, or on its last answers. */
  private int stalledTicks;

  /** Ticks before the connection is admitted, whether the driver or the database takes them. */
  private int handshakeTicks;

  public StallWatch(Duration requestTimeout, Duration tick) {
    this.ticksPerTimeout = requestTimeout.dividedBy(tick);
  }

  /** Notes that an admitted driver has sent a request or read answers. */
  public void onProgress() {
    stalledTicks = 0;
  }

  /** Counts a tick, and returns why the connection has to close, if it has. */
  public Optional<String> tick(boolean admitted, boolean waitsForDriver) {
    if (waitsForDriver && stalledTicks++ > ticksPerTimeout) {
      return Optional.of("its handshake or a frame took longer than cql.request-timeout");
    }
    return !admitted && handshakeTicks++ > HANDSHAKE_TIMEOUTS * ticksPerTimeout
        ? Optional.of(
            "it has not logged in within %d times cql.request-timeout"
                .formatted(HANDSHAKE_TIMEOUTS))
        : Optional.empty();
  }
}

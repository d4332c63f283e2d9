package dev.weir.node.server.port;

import dev.weir.client.ids.HybridClock;
import dev.weir.messages.Ticker;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.RangeTable;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** State shared by all connections of a server. */
final class ServerContext {

  /** Clients distrust a clock that is further ahead. */
  private static final long MAX_LEAD_MICROS = TimeUnit.MINUTES.toMicros(1);

  private final ServerConfig config;
  private final NodeIdentity identity;
  private final ServerServices services;
  private final ClientAuthenticator authenticator;
  private final HybridClock clock;
  private final Ticker ticker;
  private final ServerMetrics metrics = new ServerMetrics();
  private final ByteBudget unsentBytes;
  private final ByteBudget halfReadBytes;
  private volatile Optional<EncodedTable> table = Optional.empty();
  private volatile boolean draining;

  /**
   * The time that the hybrid clock reached while the system clock was far ahead. Responses carry
   * plain wall time until then.
   */
  private volatile long wrongUntilMicros;

  ServerContext(
      ServerConfig config,
      NodeIdentity identity,
      ServerServices services,
      ClientAuthenticator authenticator,
      HybridClock clock,
      Ticker ticker) {
    this.config = config;
    this.identity = identity;
    this.services = services;
    this.authenticator = authenticator;
    this.clock = clock;
    this.ticker = ticker;
    this.unsentBytes = new ByteBudget(config.memory().unsent());
    this.halfReadBytes = new ByteBudget(config.memory().halfRead());
  }

  ServerConfig config() {
    return config;
  }

  NodeIdentity identity() {
    return identity;
  }

  ServerServices services() {
    return services;
  }

  ClientAuthenticator authenticator() {
    return authenticator;
  }

  /**
   * The time sent with responses. It is monotonic, unless the system clock was far ahead and has
   * been corrected. Clients and other nodes must not follow that wrong time.
   */
  long clockMicros() {
    long wall = clock.wallMicros();
    long lead = clock.lastMicros() - wall;
    if (lead > MAX_LEAD_MICROS) {
      wrongUntilMicros = wall + lead;
    }
    return lead > 0 && wall >= wrongUntilMicros ? wall + lead : wall;
  }

  Ticker ticker() {
    return ticker;
  }

  ServerMetrics metrics() {
    return metrics;
  }

  /** The budget for responses that clients have not read. */
  ByteBudget unsentBytes() {
    return unsentBytes;
  }

  /** The budget for partially received frames. */
  ByteBudget halfReadBytes() {
    return halfReadBytes;
  }

  /** The node's current range table, once it has one. */
  Optional<EncodedTable> table() {
    return table;
  }

  void serveBy(RangeTable newer) {
    table = Optional.of(new EncodedTable(newer));
  }

  boolean isDraining() {
    return draining;
  }

  void drain() {
    draining = true;
  }

  /** A memory limit shared by all connections of a node. Thread-safe. */
  static final class ByteBudget {

    private final long max;
    private final AtomicLong taken = new AtomicLong();

    ByteBudget(long max) {
      this.max = max;
    }

    boolean tryAcquire(long bytes) {
      if (taken.addAndGet(bytes) <= max) {
        return true;
      }
      taken.addAndGet(-bytes);
      return false;
    }

    /** Counts bytes already in use, even beyond the limit. A negative value releases bytes. */
    void count(long bytes) {
      taken.addAndGet(bytes);
    }

    boolean isSpent() {
      return taken.get() >= max;
    }

    /** Bytes in use. */
    long taken() {
      return taken.get();
    }
  }
}

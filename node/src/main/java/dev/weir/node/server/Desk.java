package dev.weir.node.server;

import dev.weir.messages.HybridClock;
import dev.weir.messages.Ticker;
import dev.weir.node.access.Guard;
import dev.weir.topology.RangeTable;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What all connections of a server share. */
final class Desk {

  /** Clients take a clock that is further ahead for a wrong one. */
  private static final long MAX_LEAD_MICROS = TimeUnit.MINUTES.toMicros(1);

  private final ServerConfig config;
  private final Identity identity;
  private final Services services;
  private final Guard guard;
  private final HybridClock clock;
  private final Ticker ticker;
  private final Counters counters = new Counters();
  private final ByteBudget unsentBytes;
  private final ByteBudget halfReadBytes;
  private volatile Optional<EncodedTable> table = Optional.empty();
  private volatile boolean draining;

  Desk(
      ServerConfig config,
      Identity identity,
      Services services,
      Guard guard,
      HybridClock clock,
      Ticker ticker) {
    this.config = config;
    this.identity = identity;
    this.services = services;
    this.guard = guard;
    this.clock = clock;
    this.ticker = ticker;
    this.unsentBytes = new ByteBudget(config.memory().unsent());
    this.halfReadBytes = new ByteBudget(config.memory().halfRead());
  }

  ServerConfig config() {
    return config;
  }

  Identity identity() {
    return identity;
  }

  Services services() {
    return services;
  }

  Guard guard() {
    return guard;
  }

  /**
   * The time that answers carry. It never runs backwards, unless the machine's clock was far ahead
   * and has been set right. Clients and other nodes must not follow the wrong time.
   */
  long clockMicros() {
    long wall = clock.wallMicros();
    long lead = clock.lastMicros() - wall;
    return lead > 0 && lead <= MAX_LEAD_MICROS ? wall + lead : wall;
  }

  Ticker ticker() {
    return ticker;
  }

  Counters counters() {
    return counters;
  }

  /** Of answers that clients have not read. */
  ByteBudget unsentBytes() {
    return unsentBytes;
  }

  /** Of frames of which only a part has come. */
  ByteBudget halfReadBytes() {
    return halfReadBytes;
  }

  /** The table that the node serves by, once it has one. */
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
}

package dev.weir.node.chat.store;

import dev.weir.messages.Durability;
import dev.weir.node.chat.store.layout.LayoutScale;
import dev.weir.node.database.driver.StoreConnection;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;
import java.time.Duration;

/**
 * All settings of the chat store.
 *
 * @param clockDrift the tolerated difference between clocks; also backdates the removal of a bucket
 *     from the index, so that concurrent index writes win
 * @param scale the units of bucket widths and sizes; has no configuration key, because all nodes
 *     must agree on it; only tests shrink it
 */
public record StoreSettings(
    StoreConnection connection,
    ReadLimits reads,
    WriteLimits writes,
    Duration clockDrift,
    Duration scrubAfter,
    Durability durability,
    LayoutScale scale) {

  public static final ConfigSection KEYS = new ConfigSection("Stored data");

  private static final ConfigKey<Durability> DURABILITY =
      KEYS.oneOf("database.durability", Durability.REGION)
          .help(
              "The default durability of writes: a quorum in one region, or in every region. Set"
                  + " every-region if acknowledged writes must survive the loss of a region;"
                  + " writes then fail while a region is down.");
  private static final ConfigKey<Duration> SCRUB_AFTER =
      KEYS.duration("database.scrub-after", "1d", "1m", "365d")
          .help(
              "A read removes an orphaned edit, one without its message, if the node first found"
                  + " it at least this long ago. Allow for imports, which can deliver a message"
                  + " after its edit.");
  private static final ConfigKey<Duration> CLOCK_DRIFT =
      KEYS.duration("limits.clock-drift", "60s", "1s", "10m")
          .help(
              "The tolerated difference between clocks. Ids and timestamps further in the"
                  + " future are rejected. Must exceed database.request-timeout.");

  /** Creates settings with the real scale. */
  public StoreSettings(
      StoreConnection connection,
      ReadLimits reads,
      WriteLimits writes,
      Duration clockDrift,
      Duration scrubAfter,
      Durability durability) {
    this(connection, reads, writes, clockDrift, scrubAfter, durability, LayoutScale.REAL);
  }

  /** Returns the defaults for a connection. */
  public static StoreSettings of(StoreConnection connection) {
    return read(Settings.defaults(), connection);
  }

  /** Reads the {@link #KEYS} and the limits of reads and writes. */
  public static StoreSettings read(Settings settings, StoreConnection connection) {
    Duration drift = settings.get(CLOCK_DRIFT);
    Duration timeout = connection.requestTimeout();
    if (drift.compareTo(timeout) <= 0) {
      settings.reject(
          CLOCK_DRIFT,
          "it must be longer than database.request-timeout (%d ms)".formatted(timeout.toMillis()));
    }
    return new StoreSettings(
        connection,
        ReadLimits.read(settings),
        WriteLimits.read(settings),
        drift,
        settings.get(SCRUB_AFTER),
        settings.get(DURABILITY));
  }

  /** The drift to expect of other nodes, whose {@code limits.clock-drift} may be the highest. */
  public Duration highestDrift() {
    return Duration.ofMillis(Math.max(clockDrift.toMillis(), scale.driftMillis()));
  }

  public StoreSettings with(ReadLimits other) {
    return new StoreSettings(connection, other, writes, clockDrift, scrubAfter, durability, scale);
  }

  public StoreSettings with(WriteLimits other) {
    return new StoreSettings(connection, reads, other, clockDrift, scrubAfter, durability, scale);
  }

  public StoreSettings with(Durability other) {
    return new StoreSettings(connection, reads, writes, clockDrift, scrubAfter, other, scale);
  }

  StoreSettings with(LayoutScale other) {
    return new StoreSettings(connection, reads, writes, clockDrift, scrubAfter, durability, other);
  }

  StoreSettings with(StoreConnection other) {
    return new StoreSettings(other, reads, writes, clockDrift, scrubAfter, durability, scale);
  }
}

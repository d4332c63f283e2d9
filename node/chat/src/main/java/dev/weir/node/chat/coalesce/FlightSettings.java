package dev.weir.node.chat.coalesce;

import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;
import java.time.Duration;

/**
 * The limits of coalescing. A flight is one running query and the reads that wait for it.
 *
 * @param waitersPerFlight does not apply to the waiters of a failed flight, which may all move to a
 *     later one
 * @param flightsPerChannel a flight counts until its query has ended
 */
public record FlightSettings(
    Duration joinCutOff,
    int waitersPerFlight,
    int waitersPerChannel,
    int waiters,
    int flightsPerChannel,
    int channels) {

  public static final ConfigSection KEYS = new ConfigSection("Coalescing");

  private static final ConfigKey<Duration> JOIN_CUT_OFF =
      KEYS.duration("flights.join-cut-off", "250ms", "1ms", "30s")
          .help(
              "A flight older than this takes no more reads, so one slow query does not delay"
                  + " them all. Later reads start a new flight. Raise it if healthy queries take"
                  + " longer.");
  private static final ConfigKey<Integer> WAITERS_PER_FLIGHT =
      KEYS.number("flights.waiters-per-flight", 20_000, 1, 1_000_000, "reads")
          .help(
              "The most native reads that coalesce into one query. Further reads use another"
                  + " query.");
  private static final ConfigKey<Integer> WAITERS_PER_CHANNEL =
      KEYS.number("flights.waiters-per-channel", 50_000, 1, 1_000_000, "reads")
          .help(
              "The most waiting reads of one channel. Further reads get OVERLOADED. Raise it if"
                  + " one channel has more simultaneous readers.");
  private static final ConfigKey<Integer> WAITERS =
      KEYS.number("flights.waiters", 200_000, 1, 10_000_000, "reads")
          .help(
              "The most waiting reads of the node, about 400 bytes each. Further reads get"
                  + " OVERLOADED. Lower it if waiting reads fill the heap.");
  private static final ConfigKey<Integer> PER_CHANNEL =
      KEYS.number("flights.per-channel", 256, 1, 10_000, "flights")
          .help(
              "The most concurrent flights of one channel. A further read waits for the"
                  + " next flight. If too many different reads wait, it runs its own query, but"
                  + " reads of the newest page still coalesce.");
  private static final ConfigKey<Integer> CHANNELS =
      KEYS.number("flights.channels", 16_384, 64, 10_000_000, "channels")
          .help(
              "Idle channels whose latest session tokens the node remembers. Forgetting one"
                  + " costs queries, never consistency.");

  public static final FlightSettings DEFAULT = read(Settings.defaults());

  /** Reads the {@link #KEYS}. */
  public static FlightSettings read(Settings settings) {
    return new FlightSettings(
        settings.get(JOIN_CUT_OFF),
        settings.get(WAITERS_PER_FLIGHT),
        settings.get(WAITERS_PER_CHANNEL),
        settings.get(WAITERS),
        settings.get(PER_CHANNEL),
        settings.get(CHANNELS));
  }
}

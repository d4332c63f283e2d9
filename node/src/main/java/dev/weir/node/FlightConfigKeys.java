package dev.weir.node;

import dev.weir.node.coalesce.FlightSettings;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import dev.weir.node.config.Settings;
import java.time.Duration;
import java.util.List;

/** The keys {@code flights.*}: how far reads that are under way are shared. */
final class FlightConfigKeys {

  static final ConfigKey<Duration> JOIN_CUT_OFF =
      ConfigKeys.duration(
          "flights.join-cut-off",
          FlightSettings.DEFAULT.joinCutOff().toMillis() + "ms",
          "1ms",
          FlightSettings.MAX_JOIN_CUT_OFF.toSeconds() + "s",
          "A read that is under way for longer is joined by no other; a second one begins beside"
              + " it.");

  static final ConfigKey<Integer> WAITERS_PER_FLIGHT =
      ConfigKeys.number(
          "flights.waiters-per-flight",
          FlightSettings.DEFAULT.waitersPerFlight(),
          1,
          1_000_000,
          "Readers that share one query at most; one more begins another query.");

  static final ConfigKey<Integer> WAITERS_PER_CHANNEL =
      ConfigKeys.number(
          "flights.waiters-per-channel",
          FlightSettings.DEFAULT.waitersPerChannel(),
          1,
          1_000_000,
          "Readers of one channel that wait at once; one more is refused with OVERLOADED.");

  static final ConfigKey<Integer> WAITERS =
      ConfigKeys.number(
          "flights.waiters",
          FlightSettings.DEFAULT.waiters(),
          1,
          10_000_000,
          "Readers that wait at once; one more is refused with OVERLOADED. About 300 bytes each.");

  static final ConfigKey<Integer> PER_CHANNEL =
      ConfigKeys.number(
          "flights.per-channel",
          FlightSettings.DEFAULT.flightsPerChannel(),
          1,
          10_000,
          "Queries of one channel that others may share at once. One read more waits for the next"
              + " query; if it is one of too many different ones, it shares nothing.");

  static final ConfigKey<Integer> CHANNELS =
      ConfigKeys.number(
          "flights.channels",
          FlightSettings.DEFAULT.channels(),
          64,
          10_000_000,
          "Idle channels of which the latest tokens are remembered; forgetting costs queries"
              + " only.");

  static final List<ConfigKey<?>> OWN =
      List.of(
          JOIN_CUT_OFF, WAITERS_PER_FLIGHT, WAITERS_PER_CHANNEL, WAITERS, PER_CHANNEL, CHANNELS);

  private FlightConfigKeys() {}

  static FlightSettings read(Settings settings) {
    return new FlightSettings(
        settings.get(JOIN_CUT_OFF),
        settings.get(WAITERS_PER_FLIGHT),
        settings.get(WAITERS_PER_CHANNEL),
        settings.get(WAITERS),
        settings.get(PER_CHANNEL),
        settings.get(CHANNELS));
  }
}

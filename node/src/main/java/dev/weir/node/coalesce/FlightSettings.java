package dev.weir.node.coalesce;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Coalescing limits: {@code flights.*} in the node's configuration.
 *
 * @param joinCutOff an older flight accepts no more waiters, so a slow query delays few reads; 1 ms
 *     to 30 s
 * @param waitersPerFlight reads that may join one flight; further reads use another; 1 to
 *     1,000,000. Waiters adopted from failed flights are exempt, so one flight may end up with all
 *     of its channel's waiters
 * @param waitersPerChannel further reads are refused as overload; 1 to 1,000,000
 * @param waiters the same limit across all channels; 1 to 10,000,000. A waiter takes about 300
 *     bytes
 * @param flightsPerChannel concurrent flights, each counted until its query ends; 1 to 10,000.
 *     Further reads wait for a slot, or run unshared if there are too many distinct requests
 * @param channels idle channels whose observed tokens are remembered; 64 to 10,000,000. Eviction
 *     costs queries but never consistency
 */
public record FlightSettings(
    Duration joinCutOff,
    int waitersPerFlight,
    int waitersPerChannel,
    int waiters,
    int flightsPerChannel,
    int channels) {

  public static final Duration MAX_JOIN_CUT_OFF = Duration.ofSeconds(30);

  public static final FlightSettings DEFAULT =
      new FlightSettings(Duration.ofMillis(250), 20_000, 50_000, 200_000, 256, 16_384);

  /** Reports all invalid values together. */
  public FlightSettings {
    List<String> problems = new ArrayList<>();
    if (joinCutOff.compareTo(Duration.ofMillis(1)) < 0
        || joinCutOff.compareTo(MAX_JOIN_CUT_OFF) > 0) {
      problems.add("flights.join-cut-off %s must be 1 ms to 30 s".formatted(joinCutOff));
    }
    within(problems, "flights.waiters-per-flight", waitersPerFlight, 1, 1_000_000);
    within(problems, "flights.waiters-per-channel", waitersPerChannel, 1, 1_000_000);
    within(problems, "flights.waiters", waiters, 1, 10_000_000);
    within(problems, "flights.per-channel", flightsPerChannel, 1, 10_000);
    within(problems, "flights.channels", channels, 64, 10_000_000);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
  }

  private static void within(List<String> problems, String key, int value, int least, int most) {
    if (value < least || value > most) {
      problems.add("%s %d must be %d to %d".formatted(key, value, least, most));
    }
  }
}

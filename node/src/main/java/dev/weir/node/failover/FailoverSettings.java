package dev.weir.node.failover;

import dev.weir.messages.Durability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Failover thresholds and limits: {@code failover.*} in the node's configuration.
 *
 * @param slowCall calls this long count as slow, and probes as failed; 10 ms to 30 s
 * @param silence the breaker opens if several calls are waiting and none succeeds for this long; 50
 *     ms to 30 s
 * @param probeEvery interval between database probes; 10 ms to 10 s
 * @param holdDown minimum time the breaker stays open; each relapse doubles it, up to 15 times this
 *     value; 100 ms to 10 min
 * @param hedgeAfter a slower read is also sent to a remote region; 10 ms to 30 s
 * @param localLimit a request unanswered locally for this long is retried in a remote region; 50 ms
 *     to 30 s
 * @param remoteLimit the same limit for an attempt in a remote region; 50 ms to 60 s
 * @param localInFlight concurrent local attempts; further ones are refused as overload; 1 to
 *     1,000,000
 * @param crossRegionInFlight concurrent attempts per remote region; further ones go to the next
 *     region; 1 to 1,000,000
 * @param channels maximum number of channel breakers; 1 to 100,000
 * @param retryCredit the largest burst of retries; 0 to 1,000,000
 * @param durability for writes that specify none
 */
public record FailoverSettings(
    Duration slowCall,
    Duration silence,
    Duration probeEvery,
    Duration holdDown,
    Duration hedgeAfter,
    Duration localLimit,
    Duration remoteLimit,
    int localInFlight,
    int crossRegionInFlight,
    int channels,
    int retryCredit,
    Durability durability) {

  public static final FailoverSettings DEFAULT =
      new FailoverSettings(
          Duration.ofMillis(350),
          Duration.ofMillis(400),
          Duration.ofMillis(150),
          Duration.ofSeconds(2),
          Duration.ofMillis(250),
          Duration.ofMillis(700),
          Duration.ofSeconds(2),
          8_192,
          1_024,
          1_024,
          1_000,
          Durability.REGION);

  private static final int MAX_IN_FLIGHT = 1_000_000;
  private static final int MAX_CHANNELS = 100_000;

  /** Reports all invalid values together. */
  public FailoverSettings {
    List<String> problems = new ArrayList<>();
    within(problems, "slow-call", slowCall, 10, 30_000);
    within(problems, "silence", silence, 50, 30_000);
    within(problems, "probe-every", probeEvery, 10, 10_000);
    within(problems, "hold-down", holdDown, 100, 600_000);
    within(problems, "hedge-after", hedgeAfter, 10, 30_000);
    within(problems, "local-limit", localLimit, 50, 30_000);
    within(problems, "remote-limit", remoteLimit, 50, 60_000);
    within(problems, "local-in-flight", localInFlight, MAX_IN_FLIGHT);
    within(problems, "cross-region-in-flight", crossRegionInFlight, MAX_IN_FLIGHT);
    within(problems, "channel-breakers", channels, MAX_CHANNELS);
    if (retryCredit < 0 || retryCredit > MAX_IN_FLIGHT) {
      problems.add(
          "failover.retry-credit %d must be 0 to %d".formatted(retryCredit, MAX_IN_FLIGHT));
    }
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
  }

  private static void within(
      List<String> problems, String key, Duration value, long leastMillis, long mostMillis) {
    if (value.compareTo(Duration.ofMillis(leastMillis)) < 0
        || value.compareTo(Duration.ofMillis(mostMillis)) > 0) {
      problems.add(
          "failover.%s %s must be %d to %d ms".formatted(key, value, leastMillis, mostMillis));
    }
  }

  private static void within(List<String> problems, String key, int value, int most) {
    if (value < 1 || value > most) {
      problems.add("failover.%s %d must be 1 to %d".formatted(key, value, most));
    }
  }
}

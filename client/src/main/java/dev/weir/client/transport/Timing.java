package dev.weir.client.transport;

import java.time.Duration;

/** When connections give up, reconnect and ping. {@code ClientConfig.Connecting} explains each. */
public record Timing(
    Duration attemptTimeout,
    Duration minBackoff,
    Duration maxBackoff,
    Duration pingInterval,
    Duration suspectAfter) {

  /** For a data centre's network. */
  public static final Timing DEFAULT =
      new Timing(
          Duration.ofSeconds(2),
          Duration.ofMillis(100),
          Duration.ofSeconds(3),
          Duration.ofSeconds(10),
          Duration.ofMillis(200));

  Timing withDetection(Duration pingInterval, Duration suspectAfter) {
    return new Timing(attemptTimeout, minBackoff, maxBackoff, pingInterval, suspectAfter);
  }
}

package dev.weir.node.admission;

import dev.weir.messages.Body;

/**
 * A node's limits on concurrency and message size.
 *
 * @param inFlight maximum concurrent requests, 1 to 1,000,000
 * @param adaptive whether the database's concurrency limit adapts to its latency
 * @param leastInFlight lower bound of the adaptive limit, 1 to {@code inFlight}
 * @param contentBytes maximum UTF-8 size of a message's text, 1 to {@value Body#MAX_BYTES}
 * @param payloadBytes maximum size of a message's payload, 0 to {@value Body#MAX_BYTES}
 */
public record AdmissionLimits(
    int inFlight, boolean adaptive, int leastInFlight, int contentBytes, int payloadBytes) {

  public static final int DEFAULT_IN_FLIGHT = 4_096;

  /** Cassandra's default for concurrent reads. */
  public static final int DEFAULT_LEAST_IN_FLIGHT = 32;

  public static final int DEFAULT_CONTENT_BYTES = 64 * 1024;
  public static final int DEFAULT_PAYLOAD_BYTES = 64 * 1024;

  public static final AdmissionLimits DEFAULT =
      new AdmissionLimits(
          DEFAULT_IN_FLIGHT,
          true,
          DEFAULT_LEAST_IN_FLIGHT,
          DEFAULT_CONTENT_BYTES,
          DEFAULT_PAYLOAD_BYTES);

  public AdmissionLimits {
    requireWithin("in flight", inFlight, 1, 1_000_000);
    requireWithin("least in flight", leastInFlight, 1, inFlight);
    requireWithin("content bytes", contentBytes, 1, Body.MAX_BYTES);
    requireWithin("payload bytes", payloadBytes, 0, Body.MAX_BYTES);
    if (contentBytes + payloadBytes > Body.MAX_BYTES) {
      throw new IllegalArgumentException(
          "content %d and payload %d bytes: together at most %d"
              .formatted(contentBytes, payloadBytes, Body.MAX_BYTES));
    }
  }

  private static void requireWithin(String what, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s %d is not within %d..%d".formatted(what, value, min, max));
    }
  }
}

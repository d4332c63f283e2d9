package dev.weir.node.region.admission;

import dev.weir.messages.Body;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;

/** Limits on the number and size of requests. */
public record AdmissionLimits(
    int inFlight, boolean adaptive, int leastInFlight, int contentBytes, int payloadBytes) {

  public static final ConfigSection KEYS = new ConfigSection("Admission");

  private static final ConfigKey<Integer> IN_FLIGHT =
      KEYS.number("limits.in-flight", 4_096, 1, 1_000_000, "requests")
          .help(
              "The most requests in flight in the node. Further native requests get OVERLOADED,"
                  + " and CQL drivers are sent to another node. Sixteen CQL requests count as"
                  + " one. Raise it if the node refuses requests while it and the database have"
                  + " spare capacity.");
  private static final ConfigKey<Boolean> ADAPTIVE =
      KEYS.flag("limits.adaptive", true)
          .help(
              "Throttles a surging job, and all requests to a shard whose callers are timing out."
                  + " With false, only hot partitions and low priorities wait. Turn it off only if"
                  + " it throttles a database that has spare capacity.");
  private static final ConfigKey<Integer> LEAST_IN_FLIGHT =
      KEYS.number("limits.least-in-flight", 32, 1, 1_000_000, "requests")
          .help(
              "The requests in flight that a region's nodes together admit even in an overload."
                  + " Raise it if throttling leaves the database idle.");
  private static final ConfigKey<Integer> CONTENT_BYTES =
      KEYS.number("limits.content-bytes", 65_536, 1, Body.MAX_BYTES, "bytes")
          .help(
              "The longest text of a message, in UTF-8. The upper bound applies to the sum"
                  + " with limits.payload-bytes.");
  private static final ConfigKey<Integer> PAYLOAD_BYTES =
      KEYS.number("limits.payload-bytes", 65_536, 0, Body.MAX_BYTES, "bytes")
          .help(
              "The largest payload of a message. Raise it if valid messages are rejected as too"
                  + " large.");

  /** Reads the {@link #KEYS}. */
  public static AdmissionLimits read(Settings settings) {
    int content = settings.get(CONTENT_BYTES);
    int payload = settings.get(PAYLOAD_BYTES);
    if (content + payload > Body.MAX_BYTES) {
      settings.reject(
          CONTENT_BYTES,
          "the sum with limits.payload-bytes (%d) must not exceed %d"
              .formatted(payload, Body.MAX_BYTES));
    }
    int most = settings.get(IN_FLIGHT);
    int least = settings.get(LEAST_IN_FLIGHT);
    boolean adaptive = settings.get(ADAPTIVE);
    if (adaptive && least > most) {
      settings.reject(LEAST_IN_FLIGHT, "it must not exceed limits.in-flight (%d)".formatted(most));
    }
    return new AdmissionLimits(most, adaptive, Math.min(least, most), content, payload);
  }
}

package dev.weir.node.region.failover;

import dev.weir.messages.Durability;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;
import java.time.Duration;

/**
 * The timeouts and limits of failover.
 *
 * @param durability the default durability of writes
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
    Duration regionDelay,
    int catchUpReads,
    Durability durability) {

  public static final ConfigSection KEYS = new ConfigSection("Failover");

  private static final ConfigKey<Duration> SLOW_CALL =
      KEYS.duration("failover.slow-call", "350ms", "10ms", "30s")
          .help(
              "A database call that takes this long counts as slow. If half of the calls are slow"
                  + " or fail, requests go to another region. Also the timeout of a probe. Raise"
                  + " it if a healthy database is often this slow.");
  private static final ConfigKey<Duration> SILENCE =
      KEYS.duration("failover.silence", "400ms", "50ms", "30s")
          .help(
              "If several queries are waiting and none completes for this long, requests go to"
                  + " another region. Raise it if short pauses of the database cause failovers.");
  private static final ConfigKey<Duration> PROBE_EVERY =
      KEYS.duration("failover.probe-every", "150ms", "10ms", "10s")
          .help("The interval between probes of the database; at least 2.5 s on an idle node.");
  private static final ConfigKey<Duration> HOLD_DOWN =
      KEYS.duration("failover.hold-down", "2000ms", "100ms", "10m")
          .help(
              "The least time before requests return to a failed region. Each relapse doubles it,"
                  + " up to 15 times this value. Raise it if traffic keeps moving back and forth.");
  private static final ConfigKey<Duration> HEDGE_AFTER =
      KEYS.duration("failover.hedge-after", "250ms", "10ms", "30s")
          .help(
              "A slow native read, unless STRONG, can also be sent to another region after this"
                  + " time, or after twice the p99 latency if that is longer. Lower it if a"
                  + " remote region answers much sooner.");
  private static final ConfigKey<Duration> LOCAL_LIMIT =
      KEYS.duration("failover.local-limit", "700ms", "50ms", "30s")
          .help(
              "A native request that the local region has not answered after this time normally"
                  + " goes to a remote region, unless it needs all regions. If no remote region is"
                  + " faster, failover.remote-limit applies. Raise it if healthy requests take"
                  + " longer.");
  private static final ConfigKey<Duration> REMOTE_LIMIT =
      KEYS.duration("failover.remote-limit", "2000ms", "50ms", "60s")
          .help(
              "A native request that a remote region has not answered after this time goes to the"
                  + " next one. The last region gets all remaining time. Raise it if a healthy"
                  + " remote region takes longer.");
  private static final ConfigKey<Integer> LOCAL_IN_FLIGHT =
      KEYS.number("failover.local-in-flight", 8_192, 1, 1_000_000, "requests")
          .help(
              "The most unanswered native requests to the local database. Further ones get"
                  + " OVERLOADED.");
  private static final ConfigKey<Integer> CROSS_REGION_IN_FLIGHT =
      KEYS.number("failover.cross-region-in-flight", 1_024, 1, 1_000_000, "requests")
          .help(
              "The most unanswered native requests per remote region. Further ones try the next"
                  + " region. Raise it if a node's requests per second times the remote latency"
                  + " exceed it.");
  private static final ConfigKey<Integer> CHANNEL_BREAKERS =
      KEYS.number("failover.channel-breakers", 1_024, 1, 100_000, "channels")
          .help(
              "The most channels with their own circuit breaker. A channel gets one when it"
                  + " fails in a healthy region.");
  private static final ConfigKey<Integer> RETRY_CREDIT =
      KEYS.number("failover.retry-credit", 1_000, 0, 1_000_000, "retries")
          .help(
              "The largest burst of retries and hedges; 0 disables both. Ten requests refill one."
                  + " A CQL statement needs no credit to leave a failed region, or a failed"
                  + " database node for a healthy one.");

  private static final ConfigKey<Duration> REGION_DELAY =
      KEYS.duration("failover.region-delay", "5s", "100ms", "10m")
          .help(
              "CQL statements at a LOCAL_* level leave the region when no probe has passed for"
                  + " this long, or for a fifth of it if all probes get errors. Lower it to fail"
                  + " over sooner, but then shorter stalls also cause a failover.");
  private static final ConfigKey<Integer> CATCH_UP_READS =
      KEYS.number("failover.catch-up-reads", 32, 1, 1_000, "reads")
          .help(
              "The most reads at ALL that each node has in flight to repair the partitions written"
                  + " during an outage. Waiting statements get as many again. It uses fewer while"
                  + " statements are delayed. Raise it if the catch-up is slow while the"
                  + " databases have spare capacity.");

  public static final FailoverSettings DEFAULT = read(Settings.defaults(), Durability.REGION);

  /** Reads the {@link #KEYS}. */
  public static FailoverSettings read(Settings settings, Durability durability) {
    return new FailoverSettings(
        settings.get(SLOW_CALL),
        settings.get(SILENCE),
        settings.get(PROBE_EVERY),
        settings.get(HOLD_DOWN),
        settings.get(HEDGE_AFTER),
        settings.get(LOCAL_LIMIT),
        settings.get(REMOTE_LIMIT),
        settings.get(LOCAL_IN_FLIGHT),
        settings.get(CROSS_REGION_IN_FLIGHT),
        settings.get(CHANNEL_BREAKERS),
        settings.get(RETRY_CREDIT),
        settings.get(REGION_DELAY),
        settings.get(CATCH_UP_READS),
        durability);
  }
}

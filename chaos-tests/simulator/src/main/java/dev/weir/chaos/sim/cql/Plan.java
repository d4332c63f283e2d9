package dev.weir.chaos.sim.cql;

import dev.weir.chaos.sim.cluster.ClientPlan;
import dev.weir.chaos.sim.cluster.ClusterPlan;
import dev.weir.chaos.sim.database.SimDatabaseConfig;
import dev.weir.chaos.sim.kernel.SeededRandom;
import dev.weir.chaos.sim.kernel.SimNetwork;
import dev.weir.chaos.sim.membership.MembershipTimings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The layout and settings of a simulated deployment.
 *
 * @param scylla whether the database behaves as ScyllaDB, or as Cassandra
 * @param loops the event loops of each endpoint
 * @param stragglers the fraction of packets that are up to 60 ms late
 * @param settings the nodes' configuration, where it differs from the defaults
 */
record Plan(long seed, boolean scylla, int loops, double stragglers, Map<String, String> settings) {
  /** The database nodes of each region. */
  static final int REPLICAS = 3;

  /** Draws short timeouts and small limits, so that a few seconds of light load reach them. */
  static Plan draw(long seed) {
    RandomGenerator random = SeededRandom.of(seed, "cql plan");
    return new Plan(
        seed,
        random.nextBoolean(),
        1 + random.nextInt(2),
        0.05 * random.nextInt(2),
        Map.of(
            "cql.failover",
            pick(random, List.of("auto", "region", "safe", "safe", "off")),
            "cql.request-timeout",
            pick(random, List.of("1s", "2s", "3s")),
            "cql.in-flight",
            pick(random, List.of("32", "4096", "4096")),
            "limits.in-flight",
            pick(random, List.of("8", "64", "4096")),
            "limits.least-in-flight",
            "8",
            "failover.region-delay",
            "500ms",
            "failover.hold-down",
            "500ms"));
  }

  static <T> T pick(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean movesLocalLevels() {
    return List.of("auto", "region").contains(settings.getOrDefault("cql.failover", ""));
  }

  ClusterPlan cluster() {
    Map<String, String> all = new HashMap<>(settings);
    all.put("cql.listen", "127.0.0.1:" + SimEndpoint.PORT);
    // cql.failover: region demands this key, although no bridge runs.
    all.put("bridge.members", "eu/0 = 127.0.0.1:7900; us/1 = 127.0.0.2:7900");
    all.put("cluster.ranges", "64");
    Duration second = Duration.ofSeconds(1);
    Duration milli = Duration.ofMillis(1);
    return new ClusterPlan(
        seed,
        List.of(2, 2),
        new SimDatabaseConfig(2, REPLICAS, milli, 32, second, second, second, second, 0),
        new SimNetwork.Latencies(200_000, 10_000_000, 0.5, stragglers),
        new MembershipTimings(Duration.ofMillis(500), Duration.ofSeconds(3), second, milli),
        all,
        new ClientPlan(0, second, second, 1, 1, false),
        Set.of());
  }
}

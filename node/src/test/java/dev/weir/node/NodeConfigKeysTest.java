package dev.weir.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.config.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A changed default or bound is a decision: it shows here as a difference. */
class NodeConfigKeysTest {

  @Test
  void everyKey_itsDefaultAndItsBounds() {
    assertThat(lines(others()))
        .containsExactly(
            "id | node-1 | lower-case letters, digits, dots and hyphens, at most 63",
            "region | eu | lower-case letters, digits and hyphens, at most 32",
            "listen | 127.0.0.1:7400 | HOST:PORT",
            "advertise |  | HOST:PORT, or nothing",
            "admin.listen | 127.0.0.1:7480 | HOST:PORT",
            "insecure | false | true or false",
            "ids.region | 0 | 0 to 7",
            "limits.connections | 10000 | 1 to 1000000",
            "limits.connection-in-flight | 1024 | 1 to 65536",
            "limits.in-flight | 4096 | 1 to 1000000",
            "limits.adaptive | true | true or false",
            "limits.least-in-flight | 32 | 1 to 1000000",
            "limits.content-bytes | 65536 | 1 to 524288",
            "limits.payload-bytes | 65536 | 0 to 524288",
            "limits.clock-drift | 60s | 1s to 10m, with ms, s, m, h or d",
            "drain.timeout | 10s | 0s to 10m, with ms, s, m, h or d",
            "warm-up | 2s | 0s to 1m, with ms, s, m, h or d",
            "log.format | text | text, json",
            "log.level | info | error, warn, info, debug",
            "cluster.discovery | none | none, static, directory, dns",
            "cluster.listen | 127.0.0.1:7500 | HOST:PORT, the port 1 to 65435",
            "cluster.members |  | HOST:PORT, HOST:PORT, …; up to 1000",
            "cluster.directory |  | any text",
            "cluster.dns-name |  | any text",
            "cluster.failure-timeout | 3s | 1s to 60s, with ms, s, m, h or d",
            "cluster.tls.keystore |  | any text",
            "cluster.tls.truststore |  | any text",
            "cluster.tls.password-file |  | any text",
            "cluster.ranges | 4096 | 1 to 65536",
            "cluster.weight | 1 | 1 to 100",
            "cluster.restart | 60s | 0s to 1h, with ms, s, m, h or d",
            "cluster.hold-down | 10s | 0s to 10m, with ms, s, m, h or d",
            "bridge.listen | 127.0.0.1:7900 | HOST:PORT, the port 1 to 64435",
            "bridge.members |  | REGION = HOST:PORT, …; REGION/NUMBER = …; up to 8 regions with"
                + " 1000 nodes each",
            "hot.reads-per-second | 2000 | 1 to 10000000",
            "hot.nodes | 8 | 1 to 255",
            "flights.join-cut-off | 250ms | 1ms to 30s, with ms, s, m, h or d",
            "flights.waiters-per-flight | 20000 | 1 to 1000000",
            "flights.waiters-per-channel | 50000 | 1 to 1000000",
            "flights.waiters | 200000 | 1 to 10000000",
            "flights.per-channel | 256 | 1 to 10000",
            "flights.channels | 16384 | 64 to 10000000",
            "regions.peers |  | NAME/NUMBER = HOST:PORT, HOST:PORT; NAME/NUMBER = …, or nothing",
            "failover.slow-call | 350ms | 10ms to 30s, with ms, s, m, h or d",
            "failover.silence | 400ms | 50ms to 30s, with ms, s, m, h or d",
            "failover.probe-every | 150ms | 10ms to 10s, with ms, s, m, h or d",
            "failover.hold-down | 2000ms | 100ms to 10m, with ms, s, m, h or d",
            "failover.hedge-after | 250ms | 10ms to 30s, with ms, s, m, h or d",
            "failover.local-limit | 700ms | 50ms to 30s, with ms, s, m, h or d",
            "failover.remote-limit | 2000ms | 50ms to 60s, with ms, s, m, h or d",
            "failover.local-in-flight | 8192 | 1 to 1000000",
            "failover.cross-region-in-flight | 1024 | 1 to 1000000",
            "failover.channel-breakers | 1024 | 1 to 100000",
            "failover.retry-credit | 1000 | 0 to 1000000");
  }

  @Test
  void everyKeyOfTheDatabase_itsDefaultAndItsBounds() {
    assertThat(lines(DatabaseConfigKeys.OWN))
        .containsExactly(
            "database.contact-points | 127.0.0.1:9042 | HOST:PORT, HOST:PORT, …; 1 to 64",
            "database.local-datacenter |  | letters, digits, dots, hyphens and underscores, at most"
                + " 64",
            "database.keyspace | weir | lower-case letters, digits and underscores, a letter first,"
                + " at most 48",
            "database.create-replication |  | DATACENTER=REPLICAS, … with 1 to 9 replicas, or"
                + " nothing",
            "database.username |  | any text",
            "database.password-file |  | any text",
            "database.tls.authorities |  | any text",
            "database.tls.certificate |  | any text",
            "database.tls.key |  | any text",
            "database.tls.verify-hosts | true | true or false",
            "database.request-timeout | 1s | 50ms to 30s, with ms, s, m, h or d",
            "database.wait | 60s | 0s to 1h, with ms, s, m, h or d",
            "database.scrub-after | 1d | 1m to 365d, with ms, s, m, h or d",
            "database.durability | region | region, every-region",
            "database.reads.max-bucket-reads | 16 | 2 to 256",
            "database.reads.concurrency | 2 | 1 to 16",
            "database.reads.row-budget | 4000 | 1100 to 100000",
            "database.reads.fetch-rows | 256 | 16 to 1001",
            "database.reads.scrubs | 8 | 0 to 1000",
            "database.writes.batch-rows | 100 | 1 to 1000",
            "database.writes.batch-bytes | 32768 | 1024 to 1048576",
            "database.writes.concurrency | 8 | 1 to 64",
            "database.writes.bulk-buckets | 16 | 1 to 256",
            "database.writes.known-buckets | 100000 | 0 to 10000000");
  }

  @Test
  void everyKeyOfSecurity_itsDefaultAndItsBounds() {
    assertThat(lines(SecurityConfigKeys.OWN))
        .containsExactly(
            "server.tls.certificate |  | any text",
            "server.tls.key |  | any text",
            "server.tls.authorities |  | any text",
            "auth.keys |  | any text",
            "auth.revoked |  | any text",
            "auth.audience | weir | any text",
            "auth.leeway | 10s | 0s to 5m, with ms, s, m, h or d",
            "auth.longest-life | 1d | 1m to 3650d, with ms, s, m, h or d");
  }

  /** All but those that have a test of their own. */
  private static List<ConfigKey<?>> others() {
    List<ConfigKey<?>> others = new ArrayList<>(NodeConfigKeys.all());
    others.removeAll(DatabaseConfigKeys.OWN);
    others.removeAll(SecurityConfigKeys.OWN);
    return others;
  }

  private static Stream<String> lines(List<ConfigKey<?>> keys) {
    return keys.stream().map(NodeConfigKeysTest::line);
  }

  private static String line(ConfigKey<?> key) {
    return "%s | %s | %s".formatted(key.name(), key.fallback(), key.allowed());
  }
}

package dev.weir.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.protocol.internal.request.Execute;
import com.datastax.oss.protocol.internal.request.Prepare;
import com.datastax.oss.protocol.internal.request.Query;
import dev.weir.chaos.cluster.AdminHttpClient;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.node.TestTimings;
import dev.weir.node.embedded.CassandraInstallation;
import dev.weir.node.proxy.protocol.MessageCodec;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What Prometheus sees of tables and logins, at two proxies in front of a Cassandra with logins.
 */
@Tag("drivers")
class CallMetricsIT {
  private static final String ODD_LOGIN = "a\"b\\c";
  private static final String ITEMS = "shop.items";
  private static final String ORDERS = "shop.orders";
  private static final String OTHER = "(other)";
  private static final int MADE_UP = 300;
  private static final int CROWD = 500;

  private final List<NodePlan> proxies = List.of(Testbed.node("eu", 1), Testbed.node("eu", 2));
  @AutoClose private Testbed testbed;
  private int reads;

  @Test
  void tier_countsEachCallOnce_andNamesOnlyWhatExists(@TempDir Path directory) throws IOException {
    start(directory);
    NodeAddress first = testbed.endpoints().getFirst();
    var batch =
        new Query(
            "BEGIN BATCH INSERT INTO shop.items (k, v) VALUES (1, 1); INSERT INTO shop.orders (k,"
                + " v) VALUES (1, 1); APPLY BATCH");
    Execute insert;
    try (var app = RawConnection.logIn(first, "app", "app")) {
      app.result(new Query("USE shop"));
      insert =
          new Execute(
              app.prepare("INSERT INTO Items (k, v) VALUES (?, ?)"), RawConnection.bind(2, 2));
      app.result(insert);
      app.result(batch);
      app.result(new Query("SELECT * FROM system.local"));
      for (int i = 0; i < MADE_UP; i++) {
        app.call("INSERT INTO shop.made_up_%d (k) VALUES (1)".formatted(i));
        app.call(new Prepare("SELECT * FROM shop.prepared_" + i));
      }
    }
    assertThatThrownBy(() -> RawConnection.logIn(first, "stranger", "guess"))
        .hasMessageContaining("error");
    awaitValues("table_requests", Map.of(ITEMS, 2.0, ORDERS, 1.0, OTHER, (double) MADE_UP));

    await("reads that pass both proxies")
        .pollInSameThread()
        .atMost(TestTimings.EVENTUALLY)
        .until(() -> {
          for (NodeAddress endpoint : testbed.endpoints()) {
            readInACrowd(endpoint);
          }
          return testbed.metric("weir_route_requests_total{way=\"sent_on\"") > 0;
        });
    try (var reader = RawConnection.logIn(first, ODD_LOGIN, "odd")) {
      assertThat(RawConnection.describe(reader.call("DELETE FROM shop.orders WHERE k = 1")))
          .contains("no MODIFY permission");
    }

    String odd = "a\\\"b\\\\c";
    awaitValues("table_requests", Map.of(ITEMS, 2.0 + reads, ORDERS, 2.0, OTHER, (double) MADE_UP));
    awaitValues("login_requests", Map.of("app", 2.0 + MADE_UP, odd, 1.0 + reads, OTHER, 0.0));
    awaitValues("table_errors", Map.of(ITEMS, 0.0, ORDERS, 1.0, OTHER, (double) MADE_UP));
    awaitValues("login_errors", Map.of("app", (double) MADE_UP, odd, 1.0, OTHER, 0.0));
    double single = MessageCodec.encode(RawConnection.VERSION, insert).length();
    double both = MessageCodec.encode(RawConnection.VERSION, batch).length();
    awaitValues(
        "table_written_bytes", Map.of(ITEMS, single + both / 2, ORDERS, both / 2, OTHER, 0.0));
    awaitValues("login_written_bytes", Map.of("app", single + both, odd, 0.0, OTHER, 0.0));
    assertThat(values("table_seconds").get(ITEMS)).isPositive();
    assertThat(values("login_seconds").get("app")).isPositive();
  }

  private void start(Path directory) {
    testbed =
        Testbed.start(
            CassandraInstallation.located(),
            Testbed.TUNING
                .withYaml("authenticator", "PasswordAuthenticator")
                .withYaml("authorizer", "CassandraAuthorizer"),
            directory);
    testbed.database().createKeyspace("shop");
    List.of(
            "CREATE TABLE shop.items (k int PRIMARY KEY, v int)",
            "CREATE TABLE shop.orders (k int PRIMARY KEY, v int)",
            "CREATE ROLE app WITH LOGIN = true AND PASSWORD = 'app'",
            "CREATE ROLE '%s' WITH LOGIN = true AND PASSWORD = 'odd'".formatted(ODD_LOGIN),
            "GRANT ALL ON KEYSPACE shop TO app",
            "GRANT SELECT ON KEYSPACE shop TO '%s'".formatted(ODD_LOGIN))
        .forEach(testbed.database().session()::execute);
    testbed.startRegion(proxies, Map.of("messages", "false"));
  }

  private void readInACrowd(NodeAddress endpoint) throws IOException {
    try (var reader = RawConnection.logIn(endpoint, ODD_LOGIN, "odd")) {
      reader.send(1, CROWD, new Query("SELECT v FROM shop.items WHERE k = 1"));
      for (int i = 0; i < CROWD; i++) {
        assertThat(RawConnection.rows(reader.receive())).hasSize(1);
        reads++;
      }
    }
  }

  private void awaitValues(String metric, Map<String, Double> expected) {
    await(metric)
        .atMost(TestTimings.EVENTUALLY)
        .untilAsserted(() -> assertThat(values(metric)).isEqualTo(expected));
  }

  /** Sums the proxies' series by their table or login, as the scrape spells it. */
  private Map<String, Double> values(String metric) {
    Pattern series =
        Pattern.compile(
            "(?m)^weir_cql_%s_total\\{\\w+=\"(.*)\",weir_node=.* (\\S+)$".formatted(metric));
    Map<String, Double> sums = new TreeMap<>();
    for (NodePlan proxy : proxies) {
      byte[] scrape =
          AdminHttpClient.PLAIN
              .poll(proxy.admin(), "/metrics", TestTimings.EVENTUALLY)
              .orElseThrow();
      series
          .matcher(new String(scrape, StandardCharsets.UTF_8))
          .results()
          .forEach(line -> sums.merge(line.group(1), Double.valueOf(line.group(2)), Double::sum));
    }
    return sums;
  }
}

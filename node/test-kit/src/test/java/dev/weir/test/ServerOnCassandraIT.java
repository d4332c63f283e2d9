package dev.weir.test;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the server on the real database. */
@Tag("releases")
final class ServerOnCassandraIT extends ServerContract {
  @RegisterExtension static WeirServer weir = WeirServer.regions("eu", "us").withCassandra();

  @Override
  WeirServer weir() {
    return weir;
  }

  @Test
  void cqlEndpoint_servesTheTestsOwnTables_untilItsRegionIsKilled() {
    var patient =
        DriverConfigLoader.fromString(
            """
            datastax-java-driver {
              basic.request.timeout = 60s
              advanced.connection.init-query-timeout = 60s
              advanced.metadata.schema.enabled = false
              advanced.netty.io-group.shutdown.quiet-period = 0
              advanced.netty.admin-group.shutdown.quiet-period = 0
            }
            """);
    try (CqlSession session =
        CqlSession.builder()
            .withConfigLoader(patient)
            .addContactPoint(weir.cql("eu"))
            .withLocalDatacenter(weir.cassandra().localDatacenter())
            .withKeyspace(weir.cassandra().keyspace())
            .build()) {
      session.execute("CREATE TABLE messages (id int PRIMARY KEY)");
      session.execute("INSERT INTO messages (id) VALUES (42)");
      assertThat(session.execute("SELECT id FROM messages").one().getInt(0)).isEqualTo(42);
    }

    weir.kill("eu");
    assertRefused(weir.cql("eu").getPort());
  }
}

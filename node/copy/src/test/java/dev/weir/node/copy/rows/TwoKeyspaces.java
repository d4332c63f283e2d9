package dev.weir.node.copy.rows;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.embedded.SharedCassandra;
import java.time.Duration;
import java.util.List;

/** A source and a target in the database that this JVM's tests share. */
public final class TwoKeyspaces {
  public static final String SOURCE = "rows_source";
  public static final String TARGET = "rows_target";

  private TwoKeyspaces() {}

  public static CqlSession session() {
    return Holder.SESSION;
  }

  public static CqlSession openSession() {
    Duration patience = Duration.ofSeconds(60);
    return CqlSession.builder()
        .addContactPoint(SharedCassandra.get().contactPoint())
        .withLocalDatacenter(SharedCassandra.get().dataCenter())
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, patience)
                .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, patience)
                .withDuration(DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT, patience)
                .withDuration(DefaultDriverOption.METADATA_SCHEMA_REQUEST_TIMEOUT, patience)
                .withDuration(DefaultDriverOption.METADATA_SCHEMA_WINDOW, Duration.ofMillis(1))
                .withStringList(
                    DefaultDriverOption.METADATA_SCHEMA_REFRESHED_KEYSPACES,
                    List.of(SOURCE, TARGET))
                .withBoolean(DefaultDriverOption.REQUEST_LOG_WARNINGS, false)
                .withBoolean(DefaultDriverOption.NETTY_DAEMON, true)
                .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
                .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0)
                .withInt(DefaultDriverOption.SESSION_LEAK_THRESHOLD, 0)
                .build())
        .build();
  }

  public static CqlTable table(String keyspace, String name) {
    return new CqlTable(session(), TableShape.read(session(), keyspace, name).orElseThrow());
  }

  /** Opened once, by the class loader's own lock. */
  private static final class Holder {
    static final CqlSession SESSION = withKeyspaces(openSession());

    private static CqlSession withKeyspaces(CqlSession session) {
      for (String keyspace : List.of(SOURCE, TARGET)) {
        session.execute(
            "CREATE KEYSPACE %s WITH durable_writes = false AND replication = {'class': 'NetworkTopologyStrategy', '%s': 1}"
                .formatted(keyspace, SharedCassandra.get().dataCenter()));
      }
      return session;
    }
  }
}

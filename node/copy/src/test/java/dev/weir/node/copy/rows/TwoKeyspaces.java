package dev.weir.node.copy.rows;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.embedded.SharedCassandra;
import dev.weir.node.embedded.TestSessions;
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
    return TestSessions.atSharedDatabase(SOURCE, TARGET).build();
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

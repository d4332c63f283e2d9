package dev.weir.node.store.driver;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * What a node knows about its database apart from Weir's keyspace: the nodes, the schema and the
 * time. It needs only the system tables that every login may read.
 */
public final class DatabaseTopology {
  private final CqlExecutor database;
  private final PreparedStatement selectClock;

  /** Blocks. The caller closes {@code database}. */
  public DatabaseTopology(CqlExecutor database) {
    this.database = database;
    try {
      this.selectClock = database.prepare("SELECT toTimestamp(now()) FROM system.local");
    } catch (DriverException e) {
      throw new ConnectErrors(connection()).of(e);
    }
  }

  /** Returns the session that follows the ring and the schema. */
  public CqlSession session() {
    return database.session();
  }

  /** Returns the settings, with the data centre in use. */
  public StoreConnection connection() {
    return database.sessions().connection();
  }

  /** Returns the class name of the database's partitioner. Blocks. */
  public String partitioner() {
    try {
      var query = SimpleStatement.newInstance("SELECT partitioner FROM system.local");
      Row local = session().execute(query.setTimeout(DriverOptions.START_TIMEOUT)).all().getFirst();
      return String.valueOf(local.getString(0));
    } catch (DriverException e) {
      throw DriverErrors.ofRead(e);
    }
  }

  /** Lists the database's nodes in all data centres. Does not block. */
  public List<DatabaseNode> nodes() {
    return DatabaseNode.listOf(database.metadata(), database.sessions().refusals());
  }

  /**
   * Counts the connected nodes, and those that answer only to refuse Weir's own login or keyspace.
   */
  public long answeringNodes() {
    return database.connectedNodes() + refusals().count();
  }

  /** Returns the error of a node that refuses Weir's own login or keyspace, if there is one. */
  public Optional<String> refusal() {
    return refusals().findFirst();
  }

  private Stream<String> refusals() {
    return database.metadata().getNodes().values().stream()
        .filter(node -> connection().localDatacenter().equals(node.getDatacenter()))
        .flatMap(node -> database.sessions().refusals().of(node).stream());
  }

  /** Reads the clock of a database node; successive calls reach different nodes. */
  public CompletionStage<Instant> clock(Deadline deadline) {
    return database
        .rows(selectClock.bind(), Call.by(deadline))
        .thenApply(rows -> Objects.requireNonNull(rows.getFirst().getInstant(0)));
  }
}

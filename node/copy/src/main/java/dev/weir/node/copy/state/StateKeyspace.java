package dev.weir.node.copy.state;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Creates the tables that hold a copy's state in Weir's keyspace, and runs their statements. The
 * tables lie outside Weir's schema migrations, so nodes of older versions can still start.
 */
public final class StateKeyspace {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SCHEMA_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The statements that create the tables. The control table comes last, so its existence implies
   * the others'.
   */
  private static final List<String> SCHEMA =
      List.of(JobTable.SCHEMA, ParticipantTable.SCHEMA, MissedKeyTable.SCHEMA, ControlTable.SCHEMA);

  /** Newer nodes may add fields, and older ones leave some out. */
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  private final CqlSession session;

  /** Uses a session that is logged in to Weir's keyspace, and follows its schema. */
  public StateKeyspace(CqlSession session) {
    this.session = session;
  }

  /** Returns the session, which has the login of a copy's source. */
  public CqlSession session() {
    return session;
  }

  /** Returns the driver's description of Weir's keyspace. It sends no statement. */
  public Optional<KeyspaceMetadata> metadata() {
    return session.getKeyspace().flatMap(session.getMetadata()::getKeyspace);
  }

  /** Whether the copy's tables exist. It asks the driver's metadata, and sends no statement. */
  boolean exists() {
    return metadata().flatMap(keyspace -> keyspace.getTable(ControlTable.NAME)).isPresent();
  }

  /** Whether the nodes of other regions can read the tables. It sends no statement. */
  public boolean spansDatacenters() {
    return metadata()
        .filter(it ->
            it.getReplication().keySet().stream().filter(key -> !key.equals("class")).count() > 1)
        .isPresent();
  }

  /** Creates the tables that are missing. */
  public void create() {
    SCHEMA.forEach(
        cql -> session.execute(SimpleStatement.newInstance(cql).setTimeout(SCHEMA_TIMEOUT)));
  }

  ResultSet run(String cql, @Nullable Object... values) {
    return session.execute(SimpleStatement.newInstance(cql, values).setTimeout(TIMEOUT));
  }

  static String json(Object document) {
    return JSON.writeValueAsString(document);
  }

  static <T> Optional<T> document(Row row, String column, Class<T> type) {
    return Optional.ofNullable(row.getString(column)).map(json -> document(json, type));
  }

  static <T> T document(String json, Class<T> type) {
    return JSON.readValue(json, type);
  }
}

package dev.weir.node.copy.rows.read;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.RangeResult.Side;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Prepares the statements of one table on first use. Their number is bounded by its columns. */
public final class PreparedStatements {
  private final CqlSession session;
  private final Side side;
  private final Map<String, PreparedStatement> prepared = new ConcurrentHashMap<>();

  public PreparedStatements(CqlSession session, Side side) {
    this.session = session;
    this.side = side;
  }

  /**
   * Returns a statement whose values are all unset.
   *
   * @throws DatabaseFailure if it cannot be prepared
   */
  public BoundStatementBuilder unbound(String cql) {
    PreparedStatement statement = prepared.get(cql);
    if (statement == null) {
      statement = DatabaseFailure.await(side, session.prepareAsync(cql));
      prepared.put(cql, statement);
    }
    return statement.boundStatementBuilder();
  }
}

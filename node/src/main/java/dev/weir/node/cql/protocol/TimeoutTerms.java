package dev.weir.node.cql.protocol;

import com.datastax.oss.protocol.internal.ProtocolConstants.WriteType;

/**
 * What the statements of an overdue request say about its timeout.
 *
 * @param setByStatement whether a statement has ScyllaDB's USING TIMEOUT, which the database
 *     enforces
 * @param writeType the type that the database names when such a write times out
 */
public record TimeoutTerms(boolean setByStatement, String writeType) {
  /** The terms of a request without a special statement. */
  public static final TimeoutTerms PLAIN = new TimeoutTerms(false, WriteType.SIMPLE);
}

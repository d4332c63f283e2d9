package dev.weir.node.copy.rows.transfer;

import com.datastax.oss.driver.api.core.cql.BoundStatement;

/**
 * A statement for the target.
 *
 * @param bytes at least what the database counts for it against the limits of a batch
 */
record Write(BoundStatement statement, int bytes) {}

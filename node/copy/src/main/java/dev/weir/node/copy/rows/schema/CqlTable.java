package dev.weir.node.copy.rows.schema;

import com.datastax.oss.driver.api.core.CqlSession;

/** One side of a copy: a table, and the session that reaches it. */
public record CqlTable(CqlSession session, TableShape shape) {}

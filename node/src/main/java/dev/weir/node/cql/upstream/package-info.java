/**
 * The CQL endpoint's pooled connections to the database. Start at {@link
 * dev.weir.node.cql.upstream.DatabaseCall}.
 *
 * <pre>
 *   Upstream ─► Call ─► Coordinators ─► LoginPool ─► PooledConnection ─► DatabaseConnection
 *   a driver    tries   which node      which socket login, keyspace     streams
 * </pre>
 *
 * <p>A {@code Forward} takes the place of the call when a partition's owner or another region
 * serves the request.
 *
 * <p>A call runs on its driver's event loop, and a connection on its own. An {@code Exchange}
 * crosses between them.
 */
@NullMarked
package dev.weir.node.cql.upstream;

import org.jspecify.annotations.NullMarked;

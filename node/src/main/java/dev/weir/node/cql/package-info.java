/**
 * The CQL endpoint: a proxy for unmodified drivers, in which identical reads share one query.
 * {@code docs/design/cql.md} states the rules.
 *
 * <pre>
 *   driver ─► DriverConnection ─► StatementRouter ─► SharedReads ─► Upstream ─► database
 *             limits, ordering    what it is         ReadCoalescer   reconnects
 * </pre>
 *
 * <p>A driver connection and its database connection live on one event loop. Only shared reads
 * cross loops.
 */
@NullMarked
package dev.weir.node.cql;

import org.jspecify.annotations.NullMarked;

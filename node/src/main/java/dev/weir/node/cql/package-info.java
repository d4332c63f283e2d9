/**
 * The CQL endpoint: a proxy for unmodified drivers, in which identical reads share one query. Start
 * at {@code StatementRouter}, which lists the steps of a request. {@code docs/design/cql.md} states
 * the rules.
 *
 * <pre>
 *   driver ─► DriverConnection ─► StatementRouter ─► SharedReads ─► Upstream ─► database
 *             limits, ordering    the steps          ReadCoalescer   reconnects
 * </pre>
 *
 * <p>A driver connection and its database connection live on one event loop. Only shared reads
 * cross loops.
 */
@NullMarked
package dev.weir.node.cql;

import org.jspecify.annotations.NullMarked;

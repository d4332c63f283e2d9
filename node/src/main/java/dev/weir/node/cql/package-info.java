/**
 * The CQL endpoint: a proxy for unmodified drivers, in which identical reads share one query. Start
 * at {@code StatementRouter}, which lists the steps of a request. {@code docs/design/cql.md} states
 * the rules.
 *
 * <pre>
 *   driver ─► DriverConnection ─► StatementRouter ─► CoalescingStep ─► Upstream ─► database
 *             limits, ordering    the steps          ReadCoalescer   pools
 * </pre>
 *
 * <p>A driver connection lives on one event loop. Shared reads and pooled connections cross loops.
 */
@NullMarked
package dev.weir.node.cql;

import org.jspecify.annotations.NullMarked;

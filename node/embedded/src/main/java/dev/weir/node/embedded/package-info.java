/**
 * The embedded database: Apache Cassandra nodes as child processes, for the demo, the drills and
 * the tests. Not for production.
 *
 * <p>Start at {@link dev.weir.node.embedded.EmbeddedCassandra}. Each member is a JVM with its own
 * class path ({@link dev.weir.node.embedded.CassandraInstallation}) that runs the {@code child}
 * package. Members report readiness over a pipe, so this package needs no CQL driver. {@link
 * dev.weir.node.embedded.ChildProcess} runs them, and the tools' other child processes too.
 *
 * <p>Thread rule: {@code start}, {@code stop}, {@code kill}, {@code restart} and {@code close}
 * block, and allow one caller at a time. Any thread may call {@code pid} and {@code contactPoints}.
 * One daemon thread per member reads its reports.
 */
@NullMarked
package dev.weir.node.embedded;

import org.jspecify.annotations.NullMarked;

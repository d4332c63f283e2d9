/**
 * A real Cassandra for JUnit tests, without containers.
 *
 * <p>Start at {@link dev.weir.test.cassandra.CassandraServer}. Only {@code CassandraSupervisor}
 * runs in a child JVM, and only it may use the node's classes.
 *
 * <p>Thread rule: any thread may call, and calls block.
 */
@NullMarked
package dev.weir.test.cassandra;

import org.jspecify.annotations.NullMarked;

/**
 * The code that wraps Cassandra inside a database process.
 *
 * <p>Start at {@link dev.weir.node.embedded.child.DatabaseMain}. These classes are copied into the
 * launcher jar and run on Cassandra's class path, so they use only the JDK, as of Java 11. They
 * call Cassandra by reflection, because it is not a compile dependency.
 *
 * <p>Thread rule: one daemon thread reads the parent's requests, and one per request waits for the
 * cluster.
 */
@NullMarked
package dev.weir.node.embedded.child;

import org.jspecify.annotations.NullMarked;

/**
 * What the nodes of a copy share, in four tables of Weir's keyspace.
 *
 * <p>Start with {@link dev.weir.node.copy.state.CopyRecord} and {@link
 * dev.weir.node.copy.state.Proof}. The records decide without I/O. The tables are thread-safe, and
 * their methods block.
 */
@NullMarked
package dev.weir.node.copy.state;

import org.jspecify.annotations.NullMarked;

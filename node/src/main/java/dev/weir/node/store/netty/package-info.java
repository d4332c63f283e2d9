/** Runs the database driver on the node's Netty event loops, and controls how it reconnects. */
@NullMarked
package dev.weir.node.store.netty;

import org.jspecify.annotations.NullMarked;

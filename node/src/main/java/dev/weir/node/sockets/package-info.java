/**
 * Netty event loops and transports.
 *
 * <p>Start at {@link dev.weir.node.sockets.Loops}. Client connections and database connections
 * share the same threads.
 */
@NullMarked
package dev.weir.node.sockets;

import org.jspecify.annotations.NullMarked;

/**
 * Netty event loops and transports.
 *
 * <p>Start at {@link dev.weir.node.eventloops.EventLoops}. Client connections and database
 * connections share the same threads.
 */
@NullMarked
package dev.weir.node.eventloops;

import org.jspecify.annotations.NullMarked;

/**
 * The node's threads: Netty event loops with their transports, and periodic tasks.
 *
 * <p>Start at {@link dev.weir.node.foundation.eventloops.EventLoops}. Client connections and
 * database connections share the same threads.
 */
@NullMarked
package dev.weir.node.foundation.eventloops;

import org.jspecify.annotations.NullMarked;

/**
 * Routes requests to their channel's owner in at most one hop, and detects hot channels.
 *
 * <p>Start at {@link dev.weir.node.route.OwnerRouting}. Any thread may call; nothing blocks.
 */
@NullMarked
package dev.weir.node.route;

import org.jspecify.annotations.NullMarked;

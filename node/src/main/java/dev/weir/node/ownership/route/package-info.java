/**
 * Routes requests to their channel's owner in at most one hop, and detects hot channels.
 *
 * <p>Start at {@link dev.weir.node.ownership.route.OwnerRouting}. Any thread may call; nothing
 * blocks.
 */
@NullMarked
package dev.weir.node.ownership.route;

import org.jspecify.annotations.NullMarked;

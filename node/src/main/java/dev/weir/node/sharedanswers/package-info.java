/**
 * Answers that coalescing hands to many waiters and the server encodes once.
 *
 * <p>Start at {@link dev.weir.node.sharedanswers.Shared}. Any thread may call.
 */
@NullMarked
package dev.weir.node.sharedanswers;

import org.jspecify.annotations.NullMarked;

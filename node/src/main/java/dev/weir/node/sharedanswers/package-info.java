/**
 * Answers that coalescing hands to many waiters and the server encodes once.
 *
 * <p>Start at {@link dev.weir.node.sharedanswers.SharedAnswer}. Any thread may call.
 */
@NullMarked
package dev.weir.node.sharedanswers;

import org.jspecify.annotations.NullMarked;

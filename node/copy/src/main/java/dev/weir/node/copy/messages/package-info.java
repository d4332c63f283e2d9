/**
 * Copies a table of messages into Weir's own store: {@code weir copy --into weir}.
 *
 * <p>Start at {@link dev.weir.node.copy.messages.MessageCopy}. {@code RowConverter} turns a row
 * into a message. {@code MessageCopier} writes and repairs, and {@code SuspectFinder} reads both
 * sides. All work blocks its thread, so it never runs on an event loop.
 */
@NullMarked
package dev.weir.node.copy.messages;

import org.jspecify.annotations.NullMarked;

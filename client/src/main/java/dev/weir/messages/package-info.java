/**
 * The data model: messages, requests, answers and errors.
 *
 * <p>Start at {@link dev.weir.messages.Messages}, which the client, the node's handlers and the
 * stores implement. {@link dev.weir.client.ids.MessageNamer} generates ids under a lease that
 * {@link dev.weir.client.ids.LeaseKeeper} renews.
 *
 * <p>All values are immutable. The id generator and {@link dev.weir.client.ids.HybridClock} are
 * thread-safe. Nothing here blocks or starts a thread.
 */
@NullMarked
package dev.weir.messages;

import org.jspecify.annotations.NullMarked;

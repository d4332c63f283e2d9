/**
 * The Weir client. It needs only {@code java.base}.
 *
 * <p>Applications start at {@link dev.weir.client.WeirClient}. A request passes through:
 *
 * <ol>
 *   <li>{@code Channel} builds the request, and {@code Session} adds its tokens.
 *   <li>{@code WeirClient} hands page reads to the {@code CursorReader}, which adds late messages.
 *   <li>The package {@code transport} carries it to a node.
 * </ol>
 */
@NullMarked
package dev.weir.client;

import org.jspecify.annotations.NullMarked;

/**
 * The wire protocol: its frames, and the codec that clients and nodes share.
 *
 * <p>Start at {@link dev.weir.client.protocol.Codec}. {@code docs/chat/protocol.md} specifies the
 * format for other languages. The package uses no I/O, threads or clocks.
 */
@NullMarked
package dev.weir.client.protocol;

import org.jspecify.annotations.NullMarked;

/**
 * The commands that read and write messages through the client, with import and export.
 *
 * <p>Start at {@link dev.weir.node.cli.messages.HistoryCommand}. They run on the main thread.
 */
@NullMarked
package dev.weir.node.cli.messages;

import org.jspecify.annotations.NullMarked;

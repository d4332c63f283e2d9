package dev.weir.node.copy.messages;

import dev.weir.messages.Message;

/** The message that Weir should store for a key of the source, or why there is none. */
sealed interface Wanted {

  RowKey key();

  /** The row is this message. */
  record Present(RowKey key, Message message) implements Wanted {}

  /** The source has no such row, or the row counts as deleted. */
  record Absent(RowKey key) implements Wanted {}

  /**
   * Weir cannot hold the row.
   *
   * @param reason with advice, and without the row's values
   */
  record Unfit(RowKey key, String reason) implements Wanted {}
}

package dev.weir.node.store;

import dev.weir.messages.Message;
import java.util.List;

/**
 * The result of scanning a channel in one direction.
 *
 * @param messages in scan order
 * @param edge the id up to which {@code messages} is complete
 */
record ScanResult(List<Message> messages, End end, long edge) {

  /** Why a scan ended. */
  enum End {
    /** No further message exists in this direction. */
    NOTHING_FURTHER,
    /** The requested count is reached; more may follow. */
    FULL,
    /** A limit on rows, bytes, reads or time is reached; more may follow. */
    CUT
  }

  ScanResult {
    messages = List.copyOf(messages);
  }

  boolean isCut() {
    return end == End.CUT;
  }
}

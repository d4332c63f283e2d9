package dev.weir.node.store;

import dev.weir.messages.Message;
import java.util.ArrayList;
import java.util.List;

/** Collects the messages of a page, or of one side of it, up to a count and a size. */
final class PageBuilder {

  /** The result of offering a message. */
  enum Outcome {
    TAKEN,
    /** The page has reached its message limit, and a further message exists. */
    FULL,
    /** The message would make the page too large for a frame. */
    TOO_LARGE
  }

  private final int limit;
  private final int maxBytes;
  private final List<Message> messages = new ArrayList<>();
  private long bytes;

  PageBuilder(int limit, int maxBytes) {
    this.limit = limit;
    this.maxBytes = maxBytes;
  }

  /** Adds the message if it fits. The first message always fits. */
  Outcome offer(Message message) {
    if (isFull()) {
      return Outcome.FULL;
    }
    int size = message.body().bytes();
    if (!messages.isEmpty() && bytes + size > maxBytes) {
      return Outcome.TOO_LARGE;
    }
    messages.add(message);
    bytes += size;
    return Outcome.TAKEN;
  }

  boolean isFull() {
    return messages.size() >= limit;
  }

  int missing() {
    return limit - messages.size();
  }

  /** The messages in the order in which they were added. */
  List<Message> messages() {
    return messages;
  }
}

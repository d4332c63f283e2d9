package dev.weir.messages;

import java.time.Instant;
import java.util.Optional;

/**
 * The current state of a message.
 *
 * @param author an id defined by the application
 * @param editedAt the time of the last edit, with microsecond precision; empty if unedited
 */
public record Message(MessageId id, long author, Body body, Optional<Instant> editedAt) {

  /** Creates an unedited message. */
  public static Message created(MessageId id, long author, Body body) {
    return new Message(id, author, body, Optional.empty());
  }

  public String content() {
    return body.content();
  }
}

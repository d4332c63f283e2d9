package dev.weir.node.importer;

import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import java.util.Comparator;
import java.util.Optional;

/**
 * A message to be written, with its position in the source.
 *
 * @param isIdKept whether the id comes from the source
 * @param alias another id under which the message may be stored, see {@link Numbering.Numbered}
 */
record Pending(Location location, Message message, boolean isIdKept, Optional<MessageId> alias) {

  static final Comparator<Pending> BY_ID = Comparator.comparingLong(Pending::id);

  long id() {
    return message.id().value();
  }

  /** The same message under its alias, if it has one. */
  Optional<Pending> underAlias() {
    return alias.map(other ->
        new Pending(
            location,
            new Message(other, message.author(), message.body(), message.editedAt()),
            isIdKept,
            Optional.empty()));
  }
}

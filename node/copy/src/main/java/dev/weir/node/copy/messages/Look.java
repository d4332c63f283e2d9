package dev.weir.node.copy.messages;

import dev.weir.messages.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The source's row and Weir's message for one key, as one read of each found them.
 *
 * @param stored Weir's message under the key's channel and id
 * @param origin the row that this message was copied from
 */
record Look(Wanted wanted, Optional<Message> stored, Optional<RowKey> origin) {

  static Look of(Wanted wanted, Optional<Message> stored, RowKeys keys) {
    return new Look(
        wanted, stored, stored.flatMap(message -> keys.origin(wanted.key().channel(), message)));
  }

  RowKey key() {
    return wanted.key();
  }

  /** The row that the stored message was copied from, if that is in another partition. */
  Optional<RowKey> rival() {
    return origin.filter(other -> !other.equals(key()));
  }

  /** Describes the difference without values; empty if there is none. */
  Optional<String> difference() {
    return switch (wanted) {
      case Wanted.Unfit unfit -> Optional.of(unfit.reason());
      case Wanted.Absent _ -> origin.filter(key()::equals).map(_ -> "only Weir has it");
      case Wanted.Present present ->
          stored.isEmpty()
              ? Optional.of("it is missing in Weir, or was deleted there")
              : difference(present.message(), stored.get());
    };
  }

  private Optional<String> difference(Message source, Message target) {
    if (origin.isEmpty()) {
      return Optional.of("another writer has stored or edited the message with this id");
    }
    if (rival().isPresent()) {
      return Optional.of("a row of another partition has the same channel and id");
    }
    List<String> fields = new ArrayList<>();
    if (source.author() != target.author()) {
      fields.add("author");
    }
    if (!source.content().equals(target.content())) {
      fields.add("text");
    }
    if (!source.editedAt().equals(target.editedAt())) {
      fields.add("edit time");
    }
    if (!source.body().payload().equals(target.body().payload())) {
      fields.add("payload");
    }
    return fields.isEmpty()
        ? Optional.empty()
        : Optional.of("it differs in " + String.join(", ", fields));
  }
}

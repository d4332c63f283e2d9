package dev.weir.node.copy.messages;

import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The section {@code into} of a copy's file: how a table's rows become messages. */
public final class MessageMapping {

  /** As a column's name, says that the table has no such column. */
  static final String NONE = "none";

  /** As the value of {@code without-author}, says that such a row is a deleted message. */
  private static final String DELETED = "deleted";

  /** A part of a message, with the column names that are guessed for it, best first. */
  enum Field {
    CHANNEL("channel_id", "channel", "conversation_id", "room_id", "chat_id", "thread_id"),
    ID("message_id", "id"),
    AUTHOR("author_id", "author", "sender_id", "sender", "user_id"),
    TEXT("content", "text", "body", "message"),
    EDITED("edited_at", "edited_timestamp", "edited", "edit_time");

    private final String names;

    Field(String... names) {
      this.names = String.join(",", names);
    }

    List<String> usualNames() {
      return List.of(names.split(",", -1));
    }

    String key() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Map<Field, String> columns = new EnumMap<>(Field.class);
  private long epochMillis = MessageId.EPOCH_MILLIS;
  private boolean authorlessIsDeleted;
  private OptionalLong defaultAuthor = OptionalLong.empty();

  private MessageMapping() {}

  /**
   * Reads the section's keys. All are optional.
   *
   * @throws WeirException INVALID_ARGUMENT for an unknown key or a wrong value
   */
  public static MessageMapping parse(Map<String, String> keys) {
    MessageMapping mapping = new MessageMapping();
    keys.forEach((key, value) -> {
      switch (key) {
        case "epoch" -> mapping.epochMillis = epoch(value);
        case "without-author" -> mapping.readWithoutAuthor(value);
        default -> mapping.columns.put(field(key), value);
      }
    });
    return mapping;
  }

  private static Field field(String key) {
    for (Field field : Field.values()) {
      if (field.key().equals(key)) {
        return field;
      }
    }
    throw WeirException.invalid(
        "into.%s is unknown; use channel, id, author, text, edited, epoch or without-author"
            .formatted(key));
  }

  private static long epoch(String value) {
    try {
      long millis =
          value.matches("\\d{1,15}") ? Long.parseLong(value) : Instant.parse(value).toEpochMilli();
      var _ = MessageId.floor(millis);
      return millis;
    } catch (DateTimeParseException | IllegalArgumentException | ArithmeticException e) {
      throw WeirException.invalid(
          ("into.epoch '%s': give a time from 1970 to 2084, as 2010-11-04T01:42:54.657Z or in"
                  + " milliseconds since 1970")
              .formatted(value));
    }
  }

  private void readWithoutAuthor(String value) {
    if (value.equals(DELETED)) {
      authorlessIsDeleted = true;
      return;
    }
    try {
      defaultAuthor = OptionalLong.of(Long.parseLong(value));
    } catch (NumberFormatException e) {
      throw WeirException.invalid(
          "into.without-author '%s': give '%s' or an author's number".formatted(value, DELETED));
    }
  }

  /** The column that the file names for a field; may be {@link #NONE}. */
  Optional<String> column(Field field) {
    return Optional.ofNullable(columns.get(field));
  }

  /** The time of the source's id 0, in milliseconds since 1970. */
  long epochMillis() {
    return epochMillis;
  }

  /** Whether a row without an author counts as deleted, as it does in Weir's own tables. */
  boolean authorlessIsDeleted() {
    return authorlessIsDeleted;
  }

  /** The author of a row without one. */
  OptionalLong defaultAuthor() {
    return defaultAuthor;
  }
}

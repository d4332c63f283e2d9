package dev.weir.node.copy.messages;

import static java.util.Objects.requireNonNull;

import dev.weir.messages.Body;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.node.copy.messages.MessageMapping.Field;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.read.Cell;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.copy.rows.schema.Column;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * Turns a row into a message. The same row always gives the same bytes, and the message gives back
 * every value of the row.
 *
 * <p>The payload is {@code {"keyspace.table":{column:value,…}}}. It has each value that the
 * message's own fields do not hold, in the order of {@code TableShape.columns}. So it starts with
 * the partition key, by which {@link RowKeys#origin} finds the row again.
 */
final class RowConverter {

  /** The features that shape the bytes are set here, because the library's defaults may change. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonWriteFeature.ESCAPE_FORWARD_SLASHES, JsonWriteFeature.ESCAPE_NON_ASCII)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .enable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .build();

  private final MessageColumns columns;
  private final MessageMapping mapping;
  private final MessageStore.Limits limits;
  private final InstantSource wall;
  private final RowKeys keys;

  /** The columns must have no obstacles. */
  RowConverter(
      MessageColumns columns,
      MessageMapping mapping,
      MessageStore.Limits limits,
      InstantSource wall) {
    this.columns = columns;
    this.mapping = mapping;
    this.limits = limits;
    this.wall = wall;
    this.keys = new RowKeys(columns, mapping);
  }

  RowKeys keys() {
    return keys;
  }

  Wanted convert(TableRow row) {
    Wanted wanted = convert(row::value);
    if (wanted instanceof Wanted.Present) {
      for (Cell cell : row.cells()) {
        if (cell.expiry() != Cell.NEVER) {
          return new Wanted.Unfit(
              wanted.key(),
              "%s has a TTL, and Weir's messages never expire".formatted(cell.column().name()));
        }
      }
    }
    return wanted;
  }

  Wanted convert(Function<Column, @Nullable ByteBuffer> row) {
    List<ByteBuffer> primaryKey = new ArrayList<>();
    for (Column column : columns.table().primaryKey()) {
      primaryKey.add(requireNonNull(row.apply(column)));
    }
    RowKey key = keys.of(new KeyPrefix(primaryKey)).orElseThrow();
    var draft = new Draft(row);
    OptionalLong author = draft.author();
    if (author.isEmpty()) {
      return mapping.authorlessIsDeleted()
          ? new Wanted.Absent(key)
          : new Wanted.Unfit(
              key, "it has no author; set into.without-author to 'deleted' or to a number");
    }
    Optional<MessageId> id = keys.idOf(key);
    if (id.isEmpty()) {
      return new Wanted.Unfit(key, "its id does not date from 1970 to 2084; check into.epoch");
    }
    Optional<Instant> editedAt = draft.editedAt(id.get());
    Body body;
    try {
      body = Body.ofUtf8(draft.text(), draft.payload());
    } catch (JsonValues.MalformedText _) {
      return new Wanted.Unfit(key, "it has text that is not UTF-8; write the row again");
    }
    var message = new Message(id.get(), author.getAsLong(), body, editedAt);
    return refusal(message)
        .<Wanted>map(reason -> new Wanted.Unfit(key, reason))
        .orElseGet(() -> new Wanted.Present(key, message));
  }

  private Optional<String> refusal(Message message) {
    Instant latest = wall.instant().plus(limits.clockDrift());
    Body body = message.body();
    if (message.id().time().isAfter(latest)) {
      return Optional.of(
          "its id dates from the future, %s; check into.epoch".formatted(message.id().time()));
    }
    if (message.editedAt().filter(latest::isBefore).isPresent()) {
      return Optional.of("its edit time lies in the future");
    }
    if (body.contentBytes() > limits.contentBytes()) {
      return Optional.of(
          "its text has %s bytes; raise limits.content-bytes".formatted(body.contentBytes()));
    }
    if (body.payload().size() > limits.payloadBytes()) {
      return Optional.of(
          "its payload has %s bytes; raise limits.payload-bytes".formatted(body.payload().size()));
    }
    return Optional.empty();
  }

  /** Takes the message's fields from a row. The payload comes last, with the other values. */
  private final class Draft {
    private final Function<Column, @Nullable ByteBuffer> row;
    private final BitSet taken = new BitSet();

    /** The columns whose null the payload states, because the message holds a default instead. */
    private final BitSet replacedNulls = new BitSet();

    Draft(Function<Column, @Nullable ByteBuffer> row) {
      this.row = row;
      Column channel = columns.of(Field.CHANNEL).orElseThrow();
      takeIfKept(channel, requireNonNull(row.apply(channel)));
      if (keys.keepsIds()) {
        taken.set(columns.of(Field.ID).orElseThrow().index());
      }
    }

    private void takeIfKept(Column column, ByteBuffer value) {
      if (RowKeys.isKeptAsNumber(column, value)) {
        taken.set(column.index());
      }
    }

    OptionalLong author() {
      Column column = columns.of(Field.AUTHOR).orElse(null);
      if (column == null) {
        return mapping.defaultAuthor();
      }
      ByteBuffer value = row.apply(column);
      if (value == null) {
        replacedNulls.set(column.index());
        return mapping.defaultAuthor();
      }
      takeIfKept(column, value);
      return OptionalLong.of(RowKeys.number(column, value));
    }

    Payload text() {
      Column column = columns.of(Field.TEXT).orElse(null);
      if (column == null) {
        return Payload.EMPTY;
      }
      ByteBuffer value = row.apply(column);
      if (value == null) {
        replacedNulls.set(column.index());
        return Payload.EMPTY;
      }
      taken.set(column.index());
      JsonValues.requireExact(JsonValues.text(column.type(), value), value);
      return Payload.of(value.slice());
    }

    /**
     * Returns the row's edit time, if it is later than the id's time. Weir allows no other edit
     * time, so any other value stays in the payload.
     */
    Optional<Instant> editedAt(MessageId id) {
      Column column = columns.of(Field.EDITED).orElse(null);
      ByteBuffer value = column == null ? null : row.apply(column);
      if (column == null
          || value == null
          || !value.hasRemaining()
          || value.getLong(value.position()) <= id.unixMillis()) {
        return Optional.empty();
      }
      taken.set(column.index());
      return Optional.of(Instant.ofEpochMilli(value.getLong(value.position())));
    }

    /** Leaves out null columns, so that a column added to the table changes no payload. */
    Payload payload() {
      var bytes = new ByteArrayOutputStream();
      try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
        json.writeStartObject();
        json.writeName(columns.tableName());
        json.writeStartObject();
        for (Column column : columns.table().columns()) {
          ByteBuffer value = row.apply(column);
          if (value == null ? replacedNulls.get(column.index()) : !taken.get(column.index())) {
            json.writeName(column.name());
            JsonValues.write(json, column.type(), value);
          }
        }
        json.writeEndObject();
        json.writeEndObject();
      }
      return Payload.of(bytes.toByteArray());
    }
  }
}

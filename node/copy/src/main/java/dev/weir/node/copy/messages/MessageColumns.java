package dev.weir.node.copy.messages;

import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.DataTypes;
import dev.weir.node.copy.messages.MessageMapping.Field;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.TableShape;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Finds the column for each part of a message, and what keeps a table from being copied. */
final class MessageColumns {

  private static final List<DataType> NUMBERS_AND_NAMES =
      List.of(
          DataTypes.BIGINT,
          DataTypes.INT,
          DataTypes.TEXT,
          DataTypes.ASCII,
          DataTypes.UUID,
          DataTypes.TIMEUUID);

  /** The names of key columns that divide one channel. */
  private static final Pattern BUCKET =
      Pattern.compile("bucket|(^|_)(hour|day|date|week|month|year)$", Pattern.CASE_INSENSITIVE);

  private final TableShape table;
  private final Map<Field, Column> found = new EnumMap<>(Field.class);
  private final List<String> obstacles = new ArrayList<>();

  MessageColumns(TableShape table, MessageMapping mapping) {
    this.table = table;
    for (Field field : Field.values()) {
      mapping.column(field).ifPresent(name -> take(field, name));
    }
    for (Field field : Field.values()) {
      if (mapping.column(field).isEmpty()) {
        guess(field);
      }
    }
    checkTable();
    if (mapping.column(Field.CHANNEL).isEmpty()) {
      of(Field.CHANNEL).ifPresent(this::checkGuessedChannel);
    }
    if (mapping.column(Field.AUTHOR).filter(MessageMapping.NONE::equals).isPresent()
        && mapping.defaultAuthor().isEmpty()) {
      obstacles.add("into.author is none; set into.without-author to an author's number");
    }
  }

  private void take(Field field, String name) {
    if (name.equals(MessageMapping.NONE) && field != Field.CHANNEL && field != Field.ID) {
      return;
    }
    named(candidates(field), name)
        .ifPresentOrElse(
            column -> found.put(field, column),
            () ->
                obstacles.add(
                    "into.%s cannot be %s; %s".formatted(field.key(), name, need(field))));
  }

  /**
   * Chooses a field's column by its usual names. Only channel and id fall back to the sole key
   * column, because a wrong guess of author or text would go unnoticed.
   */
  private void guess(Field field) {
    List<Column> candidates = candidates(field);
    boolean isOnlyKey =
        candidates.size() == 1 && (field == Field.ID || table.partitionKey().equals(candidates));
    Optional<Column> column =
        field.usualNames().stream()
            .flatMap(name -> named(candidates, name).stream())
            .findFirst()
            .or(() -> isOnlyKey ? Optional.of(candidates.getFirst()) : Optional.empty());
    if (column.isPresent()) {
      found.put(field, column.get());
    } else if (field != Field.EDITED) {
      obstacles.add(
          "into.%s is not set and cannot be guessed; %s".formatted(field.key(), need(field)));
    }
  }

  private static Optional<Column> named(List<Column> columns, String name) {
    return columns.stream()
        .filter(column -> column.name().equals(name))
        .findFirst()
        .or(() ->
            columns.stream().filter(column -> column.name().equalsIgnoreCase(name)).findFirst());
  }

  private List<Column> candidates(Field field) {
    List<Column> place =
        switch (field) {
          case CHANNEL -> table.partitionKey();
          case ID -> table.clustering();
          case AUTHOR, TEXT, EDITED -> regular();
        };
    return place.stream()
        .filter(column -> types(field).contains(column.type()) && !found.containsValue(column))
        .toList();
  }

  private static List<DataType> types(Field field) {
    return switch (field) {
      case CHANNEL, AUTHOR -> NUMBERS_AND_NAMES;
      case ID -> List.of(DataTypes.BIGINT);
      case TEXT -> List.of(DataTypes.TEXT, DataTypes.ASCII);
      case EDITED -> List.of(DataTypes.TIMESTAMP);
    };
  }

  private String need(Field field) {
    String place =
        switch (field) {
          case CHANNEL -> "a column of the partition key";
          case ID -> "the clustering column";
          case AUTHOR, TEXT, EDITED -> "none, or a column outside the key";
        };
    List<String> types = types(field).stream().map(type -> type.asCql(false, true)).toList();
    List<String> names = candidates(field).stream().map(Column::name).toList();
    return "name %s, of type %s (%s)"
        .formatted(
            place,
            String.join(" or ", types),
            names.isEmpty() ? "the table has no such column" : "here: " + String.join(", ", names));
  }

  /**
   * Adds an obstacle for each further partition key column that is not named like a bucket. With a
   * key such as (tenant, channel_id), a guess would merge the tenants' channels.
   */
  private void checkGuessedChannel(Column channel) {
    for (Column other : table.partitionKey()) {
      if (!other.equals(channel) && !BUCKET.matcher(other.name()).find()) {
        obstacles.add(
            "partitions that differ only in %s become one channel; set into.channel to confirm"
                .formatted(other.name()));
      }
    }
  }

  private void checkTable() {
    if (table.clustering().size() > 1) {
      obstacles.add("it has several clustering columns; the id must be the only one");
    }
    for (Column column : table.partitionKey()) {
      if (!JsonValues.canParse(column.type())) {
        obstacles.add(
            "the key column %s has the type %s; integers, text, UUIDs, dates and timestamps work"
                .formatted(column.name(), column.type().asCql(false, true)));
      }
    }
    for (Column column : regular()) {
      if (column.role() == Column.Role.STATIC) {
        obstacles.add(
            "the column %s is static, so it belongs to no message".formatted(column.name()));
      } else if (column.type().equals(DataTypes.COUNTER)) {
        obstacles.add("the column %s is a counter".formatted(column.name()));
      }
    }
    if (table.defaultTtl() > 0) {
      obstacles.add(
          "its rows expire after %s s, and Weir's messages never do".formatted(table.defaultTtl()));
    }
    obstacles.addAll(table.obstacles());
  }

  private List<Column> regular() {
    return table.columns().stream().filter(column -> !column.isKey()).toList();
  }

  TableShape table() {
    return table;
  }

  /** Keyspace and name, without quotes. */
  String tableName() {
    return table.keyspace() + "." + table.name();
  }

  /** The field's column. Channel and id have one unless there are {@link #obstacles}. */
  Optional<Column> of(Field field) {
    return Optional.ofNullable(found.get(field));
  }

  List<String> obstacles() {
    return obstacles.stream().map(text -> tableName() + ": " + text).toList();
  }

  /** The columns in the form of the file: {@code channel: channel_id, id: …}. */
  String describe() {
    StringJoiner all = new StringJoiner(", ");
    for (Field field : Field.values()) {
      all.add(field.key() + ": " + of(field).map(Column::name).orElse(MessageMapping.NONE));
    }
    return all.toString();
  }
}

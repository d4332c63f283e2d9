package dev.weir.node.copy.messages;

import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.DataTypes;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.Column.Role;
import dev.weir.node.copy.rows.schema.TableShape;
import java.util.ArrayList;
import java.util.List;

/** Builds the schema of a table {@code chat.messages}, column by column. */
final class Shapes {

  private final List<Column> columns = new ArrayList<>();

  /** {@code ((channel_id, bucket), message_id)}, with an author, a text and an edit time. */
  static Shapes usual() {
    return new Shapes()
        .key("channel_id", DataTypes.BIGINT)
        .key("bucket", DataTypes.INT)
        .with("message_id", DataTypes.BIGINT, Role.DESCENDING)
        .with("author_id", DataTypes.BIGINT)
        .with("content", DataTypes.TEXT)
        .with("edited_at", DataTypes.TIMESTAMP);
  }

  Shapes key(String name, DataType type) {
    return with(name, type, Role.PARTITION_KEY);
  }

  Shapes with(String name, DataType type) {
    return with(name, type, Role.REGULAR);
  }

  Shapes with(String name, DataType type, Role role) {
    columns.add(new Column(columns.size(), name, type, role, Kind.SCALAR, true));
    return this;
  }

  TableShape build() {
    return expiringAfter(0);
  }

  TableShape expiringAfter(int seconds) {
    return new TableShape("chat", "messages", columns, seconds, List.of());
  }
}

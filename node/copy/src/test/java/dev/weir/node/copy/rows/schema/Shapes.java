package dev.weir.node.copy.rows.schema;

import com.datastax.oss.driver.api.core.type.DataType;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.Column.Role;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the schema of chat.messages without a database, in the order of {@code
 * TableShape.columns}.
 */
public final class Shapes {
  private final List<Column> columns = new ArrayList<>();

  public Shapes with(String name, DataType type, Role role) {
    var column = new Column(columns.size(), name, type, role, Kind.of(type), false);
    columns.add(column.withTimed(!column.isKey() && column.kind() != Kind.COUNTER));
    return this;
  }

  public TableShape build() {
    return new TableShape("chat", "messages", columns, 0, List.of());
  }
}

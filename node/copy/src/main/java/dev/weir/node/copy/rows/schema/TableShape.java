package dev.weir.node.copy.rows.schema;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.metadata.TokenMap;
import com.datastax.oss.driver.api.core.metadata.schema.ClusteringOrder;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.ListType;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.Column.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The schema of a table, as far as a copy needs it.
 *
 * @param keyspace without quotes
 * @param name without quotes
 * @param columns the partition key, the clustering columns, then the others by name
 * @param defaultTtl in seconds; 0 for none
 * @param obstacles what prevents a copy from or into this table, as texts for the operator
 */
public record TableShape(
    String keyspace, String name, List<Column> columns, int defaultTtl, List<String> obstacles) {

  private static final CqlIdentifier DEFAULT_TTL =
      CqlIdentifier.fromInternal("default_time_to_live");

  public TableShape {
    columns = List.copyOf(columns);
    obstacles = List.copyOf(obstacles);
  }

  /**
   * Reads a table's schema from the session's metadata. Blocks if the table has collections,
   * because only preparing a statement shows whether the database returns their write times.
   *
   * @return empty if the metadata has no such table
   * @throws com.datastax.oss.driver.api.core.DriverException if the database fails
   */
  public static Optional<TableShape> read(CqlSession session, String keyspace, String name) {
    return session
        .getMetadata()
        .getKeyspace(CqlIdentifier.fromInternal(keyspace))
        .flatMap(found -> found.getTable(CqlIdentifier.fromInternal(name)))
        .map(table -> of(session, table));
  }

  /** The partition key and the clustering columns. */
  public List<Column> primaryKey() {
    return columns.stream().filter(Column::isKey).toList();
  }

  public List<Column> partitionKey() {
    return columns.stream().filter(column -> column.role() == Role.PARTITION_KEY).toList();
  }

  public List<Column> clustering() {
    return columns.subList(partitionKey().size(), primaryKey().size());
  }

  public Optional<Column> column(String columnName) {
    return columns.stream().filter(column -> column.name().equals(columnName)).findFirst();
  }

  public boolean hasStatics() {
    return columns.stream().anyMatch(column -> column.role() == Role.STATIC);
  }

  public boolean has(Kind kind) {
    return columns.stream().anyMatch(column -> column.kind() == kind);
  }

  /** Keyspace and name as a statement spells them. */
  public String quoted() {
    return Column.quote(keyspace) + "." + Column.quote(name);
  }

  /** Returns the schema that ScyllaDB and Cassandra before 5.0 give this table. */
  public TableShape withoutElementTimes() {
    List<Column> changed =
        columns.stream().map(c -> c.kind().hasElements() ? c.withTimed(false) : c).toList();
    return new TableShape(keyspace, name, changed, defaultTtl, obstacles);
  }

  private static TableShape of(CqlSession session, TableMetadata table) {
    List<Column> columns = new ArrayList<>();
    table.getPartitionKey().forEach(column -> add(columns, column, Role.PARTITION_KEY));
    table
        .getClusteringColumns()
        .forEach((column, order) ->
            add(columns, column, order == ClusteringOrder.ASC ? Role.ASCENDING : Role.DESCENDING));
    table.getColumns().values().stream()
        .filter(column -> !table.getPrimaryKey().contains(column))
        .sorted(Comparator.comparing(column -> column.getName().asInternal()))
        .forEach(column -> add(columns, column, column.isStatic() ? Role.STATIC : Role.REGULAR));
    columns.replaceAll(column -> column.withTimed(isTimed(session, table, column)));
    return new TableShape(
        table.getKeyspace().asInternal(),
        table.getName().asInternal(),
        columns,
        table.getOptions().get(DEFAULT_TTL) instanceof Integer seconds ? seconds : 0,
        obstacles(session, table));
  }

  private static List<String> obstacles(CqlSession session, TableMetadata table) {
    List<String> found = new ArrayList<>();
    session
        .getMetadata()
        .getTokenMap()
        .map(TokenMap::getPartitionerName)
        .filter(partitioner -> !partitioner.endsWith("Murmur3Partitioner"))
        .ifPresent(other -> found.add("the partitioner is " + other + ", not Murmur3Partitioner"));
    if (table.isCompactStorage()) {
      found.add("the table has COMPACT STORAGE, whose rows may lack parts of their key");
    }
    return found;
  }

  private static void add(List<Column> columns, ColumnMetadata column, Role role) {
    DataType type = column.getType();
    columns.add(
        new Column(
            columns.size(), column.getName().asInternal(), type, role, Kind.of(type), false));
  }

  private static boolean isTimed(CqlSession session, TableMetadata table, Column column) {
    if (column.isKey() || column.kind() == Kind.COUNTER) {
      return false;
    }
    // Some versions of Cassandra refuse frozen collections too.
    if (!Kind.canHaveElements(column.type())) {
      return true;
    }
    String probe =
        "SELECT WRITETIME(%s) FROM %s.%s"
            .formatted(
                column.quoted(), table.getKeyspace().asCql(false), table.getName().asCql(false));
    try {
      DataType times = session.prepare(probe).getResultSetDefinitions().get(0).getType();
      return (times instanceof ListType) == column.kind().hasElements();
    } catch (InvalidQueryException _) {
      return false;
    }
  }
}

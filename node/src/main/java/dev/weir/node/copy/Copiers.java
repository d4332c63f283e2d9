package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import dev.weir.messages.WeirException;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.TableCopier;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.SchemaComparison;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.copy.rows.transfer.CqlTableCopier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/**
 * Keeps a copier for each table, and builds it again when a schema changes. Thread-safe, but one
 * thread calls {@link #refresh}.
 */
final class Copiers {

  /** A table's copier, and the length of its partition key. */
  record Copier(TableCopier rows, int partitionColumns) {}

  private final CopySpec spec;
  private final CopySessions sessions;
  private final CopyHost host;
  private final Pacer pacer;
  private List<?> builtFor = List.of();
  private volatile Map<String, Copier> copiers = Map.of();
  private volatile Optional<String> obstacle = Optional.of("the node is reading the schemas");

  Copiers(CopySpec spec, CopySessions sessions, CopyHost host) {
    this.spec = spec;
    this.sessions = sessions;
    this.host = host;
    this.pacer = new Pacer(host.clock());
  }

  /** Says why no rows can move now. */
  Optional<String> problem() {
    return sessions.targetProblem().or(() -> obstacle);
  }

  /** Returns a table's copier, or cancels the work while the schemas disagree. */
  Copier of(String table) {
    return Optional.ofNullable(copiers.get(table)).orElseThrow(CancellationException::new);
  }

  /** Follows both schemas. Blocks. */
  void refresh() {
    List<?> schemas = schemas();
    if (sessions.targetProblem().isPresent() || schemas.equals(builtFor)) {
      return;
    }
    try {
      Map<String, Copier> built = new HashMap<>();
      spec.tables().forEach(table -> built.put(table, build(table)));
      copiers = built;
      obstacle = Optional.empty();
      builtFor = schemas;
    } catch (WeirException | DriverException e) {
      obstacle = Optional.of(Problems.describe(e));
      copiers = Map.of();
      builtFor = List.of();
    }
  }

  /** The driver's equality of tables leaves their options out. */
  private List<?> schemas() {
    return Stream.concat(Stream.of(sessions.source()), sessions.target().stream())
        .flatMap(session -> spec.tables().stream().map(name -> CopySessions.table(session, name)))
        .map(found -> found.map(table -> List.of(table, table.getOptions())))
        .toList();
  }

  private Copier build(String name) {
    CqlTable source = side(sessions.source(), name, "source");
    TableShape shape = source.shape();
    TableCopier rows =
        spec.into()
            .map(into ->
                host.messages()
                    .copier(source.session(), shape.keyspace(), shape.name(), into, pacer))
            .orElseGet(
                () -> between(source, side(sessions.target().orElseThrow(), name, "target")));
    return new Copier(rows, shape.partitionKey().size());
  }

  private TableCopier between(CqlTable source, CqlTable target) {
    var rules = spec.rules(source.shape().keyspace() + "." + source.shape().name());
    List<String> obstacles = SchemaComparison.of(source.shape(), target.shape(), rules).obstacles();
    if (!obstacles.isEmpty()) {
      throw Problems.refused(String.join("; ", obstacles));
    }
    return new CqlTableCopier(source, target, rules, () -> false, pacer, host.clock());
  }

  private static CqlTable side(CqlSession session, String table, String side) {
    return shape(session, table)
        .map(shape -> new CqlTable(session, shape))
        .orElseThrow(() -> Problems.refused(missing(side, table)));
  }

  static Optional<TableShape> shape(CqlSession session, String table) {
    return TableShape.read(session, CopySessions.keyspaceOf(table), CopySessions.nameOf(table));
  }

  static String missing(String side, String table) {
    return "the %s has no table %s".formatted(side, table);
  }
}

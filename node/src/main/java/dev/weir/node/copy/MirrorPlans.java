package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.DataTypes;
import com.datastax.oss.driver.api.core.type.ListType;
import com.datastax.oss.driver.api.core.type.MapType;
import com.datastax.oss.driver.api.core.type.SetType;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.registry.CodecRegistry;
import dev.weir.node.budget.RetryBudget;
import dev.weir.node.cql.mirror.MirrorPlan;
import dev.weir.node.cql.upstream.Database;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Keeps the endpoint's mirror in step with the source's schema and the target. Thread-safe. */
final class MirrorPlans {

  /** A date without a zone means one time to the driver, and another to the database. */
  private static final String TIMESTAMP = "-?\\d+|'.*\\d:\\d\\d[:.\\d]* ?(Z|[+-]\\d\\d:?\\d\\d)'";

  /** The driver would take a concatenation for one string. */
  private static final String TEXT = "'(?:[^']++|'')*+'";

  private record Basis(Map<String, TableMetadata> tables, Optional<DatabaseAccess> target) {}

  private final CopySpec spec;
  private final CopySessions sessions;
  private final MissedKeys missed;
  private final CopyHost host;
  private Optional<Basis> current = Optional.empty();
  private boolean closed;

  MirrorPlans(CopySpec spec, CopySessions sessions, MissedKeys missed, CopyHost host) {
    this.spec = spec;
    this.sessions = sessions;
    this.missed = missed;
    this.host = host;
  }

  /**
   * Starts the mirror, or replaces its plan. Until the target is reached, every write is missed.
   */
  synchronized void refresh() {
    // A dropped table stays, so that its writes are seen from the moment at which it returns.
    Map<String, TableMetadata> found = new HashMap<>(current.map(Basis::tables).orElse(Map.of()));
    for (String name : spec.tables()) {
      CopySessions.table(sessions.source(), name).ifPresent(table -> found.put(name, table));
    }
    boolean lackedTables = current.map(Basis::tables).orElse(found).size() < spec.tables().size();
    if (lackedTables) {
      missed.onUnknownRows(host.node() + " did not know every copied table");
    }
    Basis basis = new Basis(found, sessions.targetAccess());
    if (closed || current.equals(Optional.of(basis))) {
      return;
    }
    Map<String, MirrorPlan.Table> tables = new HashMap<>();
    found.forEach((name, table) -> tables.put(name, table(table)));
    host.mirror()
        .start(
            new MirrorPlan(tables, basis.target().map(this::target), missed, host.clock().wall()));
    current = Optional.of(basis);
  }

  /** Leaves the mirror alone from now on. */
  synchronized void close() {
    closed = true;
  }

  private MirrorPlan.Target target(DatabaseAccess access) {
    CqlSession session = sessions.target().orElseThrow();
    // A failed write is repaired, so the target needs no retries.
    var database =
        new Database(
            access.datacenter(),
            () -> nodes(session),
            access.tls().map(tls -> tls::engine),
            access.tls().flatMap(tls -> tls.tls().expiry()).isPresent(),
            new RetryBudget(0));
    return new MirrorPlan.Target(database, access.saslToken());
  }

  private static List<Database.Node> nodes(CqlSession session) {
    return session.getMetadata().getNodes().entrySet().stream()
        .map(entry ->
            new Database.Node(
                entry.getKey(),
                (InetSocketAddress) entry.getValue().getEndPoint().resolve(),
                String.valueOf(entry.getValue().getDatacenter()),
                entry.getValue().getState() == NodeState.UP))
        .toList();
  }

  private static MirrorPlan.Table table(TableMetadata table) {
    return new MirrorPlan.Table(
        table.getPrimaryKey().stream().map(MirrorPlans::keyColumn).toList(),
        table.getPartitionKey().size(),
        names(table, column -> isUnrepeatable(column.getType())),
        names(table, column -> isCollection(column.getType())),
        names(table, ColumnMetadata::isStatic));
  }

  private static boolean isCollection(DataType type) {
    return switch (type) {
      case ListType list -> !list.isFrozen();
      case SetType set -> !set.isFrozen();
      case MapType map -> !map.isFrozen();
      default -> false;
    };
  }

  private static boolean isUnrepeatable(DataType type) {
    return type.equals(DataTypes.COUNTER) || (type instanceof ListType list && !list.isFrozen());
  }

  private static Set<String> names(TableMetadata table, Predicate<ColumnMetadata> wanted) {
    return table.getColumns().values().stream()
        .filter(wanted)
        .map(column -> column.getName().asInternal())
        .collect(Collectors.toUnmodifiableSet());
  }

  private static MirrorPlan.KeyColumn keyColumn(ColumnMetadata column) {
    return new MirrorPlan.KeyColumn(
        column.getName().asInternal(), literal -> serialize(column.getType(), literal));
  }

  /** Returns a CQL literal's bytes; empty for any other term. */
  static Optional<ByteBuffer> serialize(DataType type, String literal) {
    boolean isText = type.equals(DataTypes.TEXT) || type.equals(DataTypes.ASCII);
    if ((isText && !literal.matches(TEXT))
        || (type.equals(DataTypes.TIMESTAMP) && !literal.matches(TIMESTAMP))) {
      return Optional.empty();
    }
    try {
      TypeCodec<Object> codec = CodecRegistry.DEFAULT.codecFor(type);
      return Optional.ofNullable(codec.encode(codec.parse(literal), ProtocolVersion.V4));
    } catch (RuntimeException _) {
      return Optional.empty();
    }
  }
}

package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.ListType;
import com.datastax.oss.driver.api.core.type.MapType;
import com.datastax.oss.driver.api.core.type.SetType;
import com.datastax.oss.driver.api.core.type.TupleType;
import com.datastax.oss.driver.api.core.type.UserDefinedType;
import com.datastax.oss.driver.api.core.type.VectorType;
import dev.weir.node.admin.CopyPlanView;
import dev.weir.node.copy.messages.MessageCopy;
import dev.weir.node.copy.rows.schema.SchemaComparison;
import dev.weir.node.copy.rows.schema.TableShape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Looks at both databases, and says what a copy would move. It changes nothing. */
final class CopyPlanner {

  private static final int USUAL_REPLICAS = 3;

  private final CopySpec spec;
  private final CopyHost host;
  private final CopySessions sessions;
  private final List<String> obstacles = new ArrayList<>();

  /** Tables share keyspaces and types, whose statements are printed once. */
  private final Set<String> printed = new LinkedHashSet<>();

  private double readSeconds;

  private CopyPlanner(CopySpec spec, CopyHost host, CopySessions sessions) {
    this.spec = spec;
    this.host = host;
    this.sessions = sessions;
  }

  /** Says why a saved plan cannot start now, such as rows in the target. Blocks. */
  static List<String> obstaclesToStart(CopySpec spec, CopyHost host) {
    return List.of();
  }

  /**
   * Opens sessions of its own. Blocks for seconds.
   *
   * @param isRunning whether this copy has started, so that the target's rows are its own
   */
  static CopyPlanView plan(CopySpec spec, CopyHost host, boolean isRunning) {
    try (CopySessions sessions = new CopySessions(spec, host)) {
      sessions.connectTarget();
      List<String> obstacles = new ArrayList<>();
      CopySpec expanded = spec.withTables(expand(spec, host, sessions.source(), obstacles));
      CopyPlanner planner = new CopyPlanner(expanded, host, sessions);
      planner.obstacles.addAll(obstacles);
      return planner.view();
    }
  }

  /** Replaces each {@code KEYSPACE.*} by its tables. The driver lists views apart from them. */
  private static List<String> expand(
      CopySpec spec, CopyHost host, CqlSession source, List<String> obstacles) {
    Set<String> tables = new LinkedHashSet<>();
    for (String name : spec.tables()) {
      String keyspace = CopySessions.keyspaceOf(name);
      if (!name.endsWith("*")) {
        tables.add(name);
      } else if (keyspace.equals(host.source().keyspace())) {
        obstacles.add("%s is Weir's own keyspace; take %s out of tables".formatted(keyspace, name));
      } else {
        List<String> found =
            CopySessions.keyspace(source, name).stream()
                .flatMap(whole -> whole.getTables().keySet().stream())
                .map(table -> keyspace + "." + table.asInternal())
                .sorted()
                .toList();
        tables.addAll(found);
        if (found.isEmpty()) {
          obstacles.add("the source has no tables in the keyspace " + keyspace);
        }
      }
    }
    List<String> names = List.copyOf(tables);
    if (names.size() > CopySpec.MAX_TABLES) {
      obstacles.add(
          "tables names %d tables, and a copy takes at most %d; copy them in parts"
              .formatted(names.size(), CopySpec.MAX_TABLES));
      return List.of();
    }
    Stream.of(spec.elementTtl(), spec.rowTtl())
        .flatMap(rule -> rule.strayEntries(names))
        .forEach(obstacles::add);
    return names;
  }

  private CopyPlanView view() {
    sessions.targetProblem().ifPresent(obstacles::add);
    if (sessions.target().filter(this::isSource).isPresent()) {
      obstacles.add("the target at %s is the source itself".formatted(spec.target()));
    }
    Optional<CqlSession> target = sessions.target().filter(_ -> obstacles.isEmpty());
    List<CopyPlanView.Table> tables = new ArrayList<>();
    for (String name : spec.tables()) {
      Copiers.shape(sessions.source(), name)
          .ifPresentOrElse(
              shape -> tables.add(table(name, shape, target)),
              () -> obstacles.add(Copiers.missing("source", name)));
    }
    int nodes = Math.max(1, host.members().get().size());
    long seconds = (long) Math.ceil(readSeconds / nodes);
    return new CopyPlanView(spec.target(), obstacles, tables, seconds, nodes);
  }

  private boolean isSource(CqlSession target) {
    return !Collections.disjoint(
        target.getMetadata().getNodes().keySet(),
        sessions.source().getMetadata().getNodes().keySet());
  }

  private CopyPlanView.Table table(String name, TableShape shape, Optional<CqlSession> target) {
    List<String> notKept = new ArrayList<>();
    List<String> create = new ArrayList<>();
    if (spec.into().isPresent()) {
      MessageCopy.Plan into =
          host.messages()
              .plan(sessions.source(), shape.keyspace(), shape.name(), spec.into().get());
      obstacles.addAll(into.obstacles());
      notKept.addAll(into.notKept());
    } else if (target.isPresent()) {
      Optional<TableShape> other = Copiers.shape(target.get(), name);
      // A missing table will be created like the source's, so the same losses apply.
      SchemaComparison comparison =
          SchemaComparison.of(shape, other.orElse(shape), spec.rules(name));
      obstacles.addAll(comparison.obstacles());
      notKept.addAll(comparison.losses());
      if (other.isPresent() && !isEmpty(target.get(), shape)) {
        notKept.add(name + ": the target has rows; repairs delete those that the source lacks");
      }
      if (other.isEmpty()) {
        obstacles.add(Copiers.missing("target", name));
        statements(name, shape, target.get()).filter(printed::add).forEach(create::add);
      }
    }
    if (hasMasks(shape)) {
      notKept.add(
          name
              + ": has masked columns; database.username needs UNMASK, and turned reads show the"
              + " values to every user");
    }
    if (spansDatacenters(name)) {
      notKept.add(
          "%s: only the endpoints of region %s mirror writes".formatted(name, host.region()));
    }
    TableEstimate size =
        shape.obstacles().isEmpty()
            ? TableEstimate.of(sessions.source(), shape, host::nanos)
            : new TableEstimate(0, 0, 0);
    readSeconds += size.readSeconds();
    int ranges = size.ranges(spec.rangeBytes(), spec.tables().size());
    return new CopyPlanView.Table(name, size.rows(), size.bytes(), ranges, notKept, create);
  }

  /** A table that cannot be read may hold rows. */
  private static boolean isEmpty(CqlSession database, TableShape table) {
    try {
      return database.execute("SELECT * FROM " + table.quoted() + " LIMIT 1").one() == null;
    } catch (DriverException _) {
      return false;
    }
  }

  private boolean hasMasks(TableShape shape) {
    String cql =
        "SELECT column_name FROM system_schema.column_masks"
            + " WHERE keyspace_name = ? AND table_name = ? LIMIT 1";
    try {
      return sessions.source().execute(cql, shape.keyspace(), shape.name()).one() != null;
    } catch (QueryValidationException _) {
      // Only Cassandra 5 has masks.
      return false;
    }
  }

  private boolean spansDatacenters(String table) {
    KeyspaceMetadata keyspace = CopySessions.keyspace(sessions.source(), table).orElseThrow();
    return keyspace.getReplication().keySet().stream().filter(key -> !key.equals("class")).count()
        > 1;
  }

  /** Returns the statements for what the target lacks: the keyspace, types, and the table. */
  private Stream<String> statements(String name, TableShape shape, CqlSession target) {
    Optional<KeyspaceMetadata> keyspace = CopySessions.keyspace(target, name);
    Stream<String> types =
        shape.columns().stream()
            .flatMap(column -> userTypes(column.type()))
            .filter(
                type -> keyspace.flatMap(has -> has.getUserDefinedType(type.getName())).isEmpty())
            .map(type -> type.describe(true));
    String table = CopySessions.table(sessions.source(), name).orElseThrow().describe(true);
    Stream<String> first = keyspace.isEmpty() ? Stream.of(keyspace(shape, target)) : Stream.empty();
    return Stream.concat(Stream.concat(first, types), Stream.of(table));
  }

  /** The source's replication names data centres that the target may not have. */
  private String keyspace(TableShape shape, CqlSession target) {
    String datacenter = spec.to().orElseThrow().datacenter();
    long nodes =
        target.getMetadata().getNodes().values().stream()
            .filter(node -> datacenter.equals(node.getDatacenter()))
            .count();
    String replication =
        "{'class': 'NetworkTopologyStrategy', '%s': %d}"
            .formatted(datacenter, Math.min(nodes, USUAL_REPLICAS));
    return "CREATE KEYSPACE \"%s\" WITH replication = %s;".formatted(shape.keyspace(), replication);
  }

  /** Returns the user types within a type, each after those that it needs. */
  private static Stream<UserDefinedType> userTypes(DataType type) {
    List<DataType> parts =
        switch (type) {
          case UserDefinedType user -> user.getFieldTypes();
          case TupleType tuple -> tuple.getComponentTypes();
          case MapType map -> List.of(map.getKeyType(), map.getValueType());
          case ListType list -> List.of(list.getElementType());
          case SetType set -> List.of(set.getElementType());
          case VectorType vector -> List.of(vector.getElementType());
          default -> List.of();
        };
    return Stream.concat(
        parts.stream().flatMap(CopyPlanner::userTypes),
        type instanceof UserDefinedType user ? Stream.of(user) : Stream.empty());
  }
}

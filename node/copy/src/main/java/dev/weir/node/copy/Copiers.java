package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import dev.weir.messages.WeirException;
import dev.weir.node.copy.messages.MessageCopy;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.TableCopier;
import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.SchemaComparison;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.copy.rows.transfer.CqlTableCopier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/**
 * Keeps a {@code TableCopier} for each table of a copy, which copies and compares its rows. Builds
 * them again when a schema changes. Thread-safe, but one thread calls {@link #refresh}.
 */
final class Copiers {

  private final Lease lease;
  private final CopySessions sessions;
  private final MissedKeys missed;
  private final CopyHost host;
  private final Pacer pacer;
  private final MaskCheck masks;

  private CopySpec spec;
  private List<?> builtFor = List.of();
  private volatile Map<String, TableCopier> copiers = Map.of();
  private volatile Map<String, Long> identities = Map.of();
  private volatile Optional<String> unplanned = Optional.empty();
  private volatile Optional<String> maskedSource = Optional.empty();
  private volatile Optional<String> obstacle = Optional.of("the node is reading the schemas");

  Copiers(Lease lease, CopySessions sessions, MissedKeys missed, CopyHost host) {
    this.lease = lease;
    this.spec = CopySpec.of(lease.record().plan());
    this.sessions = sessions;
    this.missed = missed;
    this.host = host;
    this.pacer = new Pacer(host.clock());
    this.masks = new MaskCheck(sessions, host);
  }

  /**
   * Returns a hash of each table's schema ids in source and target, which reveals a recreated
   * table. Omits a table that one side lacks.
   */
  Map<String, Long> identities() {
    return identities;
  }

  /** Names a table that a copy of its whole keyspace lacks, because it is newer than the plan. */
  Optional<String> unplanned() {
    return unplanned;
  }

  /** Says why no rows can move now. */
  Optional<String> problem() {
    return maskedSource.or(sessions::targetProblem).or(() -> obstacle);
  }

  /** Whether the source answers with masks, so that work under way has to stop too. */
  boolean readsMasks() {
    return maskedSource.isPresent();
  }

  /** Returns a table's copier, or cancels the work while the schemas disagree. */
  TableCopier of(String table) {
    return Optional.ofNullable(copiers.get(table)).orElseThrow(CancellationException::new);
  }

  /** Rebuilds the copiers if the plan or either database's schema has changed. Blocks. */
  void refresh() {
    if (!spec.json().equals(lease.record().plan().spec())) {
      spec = CopySpec.of(lease.record().plan());
      builtFor = List.of();
    }
    followTables();
    Map<String, List<String>> masked = followMasks();
    List<?> schemas = schemas();
    if (sessions.targetProblem().isPresent()) {
      return;
    }
    List<String> unmasked = masks.ofTarget(spec, masked);
    try {
      if (!unmasked.isEmpty()) {
        throw Problems.refused(String.join("; ", unmasked));
      }
      if (schemas.equals(builtFor)) {
        return;
      }
      Map<String, TableCopier> built = new HashMap<>();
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

  /** Records a gap while values are hidden, because the target may have got masks already. */
  private Map<String, List<String>> followMasks() {
    Map<String, List<String>> masked = masks.columns(spec);
    Map<String, String> hidden = masks.hiddenInSource(masked);
    maskedSource = hidden.values().stream().findFirst();
    hidden.keySet().forEach(table -> missed.onUnknownRows(table, maskedReads(table)));
    return masked;
  }

  /** The reason of that gap. */
  static String maskedReads(String table) {
    return "the source showed masks in place of the values of " + table;
  }

  private void followTables() {
    Map<String, Long> found = new HashMap<>();
    for (String table : spec.tables()) {
      identity(table).ifPresent(identity -> found.put(table, identity));
      // The table may return under its old id.
      if (identities.containsKey(table) && !found.containsKey(table)) {
        missed.onUnknownRows(table, table + " was dropped");
      }
    }
    identities = found;
    unplanned =
        spec.wholeKeyspaces().stream()
            .flatMap(name ->
                sessions
                    .source()
                    .getMetadata()
                    .getKeyspace(CqlIdentifier.fromInternal(name))
                    .stream())
            .flatMap(keyspace -> keyspace.getTables().values().stream())
            .map(table -> table.getKeyspace().asInternal() + "." + table.getName().asInternal())
            .filter(name -> !spec.tables().contains(name))
            .findFirst()
            .map(name ->
                "the copy lacks the new table "
                    + name
                    + "; start a new copy, or list the other tables in the file and plan again");
  }

  private Optional<Long> identity(String table) {
    Optional<Long> inSource = id(sessions.source(), table);
    return spec.into().isPresent()
        ? inSource
        : sessions
            .target()
            .flatMap(target -> id(target, table))
            .flatMap(inTarget -> inSource.map(id -> 31 * id + inTarget));
  }

  private static Optional<Long> id(CqlSession session, String table) {
    return CopySessions.table(session, table)
        .map(found -> found.getId().orElse(new UUID(0, 1)))
        .map(id -> id.getMostSignificantBits() ^ id.getLeastSignificantBits());
  }

  /**
   * Returns both databases' table definitions, to detect a change. The options are listed
   * separately, because the driver's {@code equals} ignores them.
   */
  private List<?> schemas() {
    return Stream.concat(Stream.of(sessions.source()), sessions.target().stream())
        .flatMap(session -> spec.tables().stream().map(name -> CopySessions.table(session, name)))
        .map(found -> found.map(table -> List.of(table, table.getOptions())))
        .toList();
  }

  private TableCopier build(String name) {
    CqlTable source = side(sessions.source(), name, "source");
    TableShape shape = source.shape();
    var deletions =
        new MessageCopy.Deletions(
            lease.record().proof().history().beganMillis(), spec.allowsMassDeletions());
    return spec.into()
        .map(into ->
            host.messages()
                .copier(source.session(), shape.keyspace(), shape.name(), into, deletions, pacer))
        .orElseGet(() ->
            between(
                source, side(sessions.target().orElseThrow(), name, "target"), spec.rules(name)));
  }

  private TableCopier between(CqlTable source, CqlTable target, TableRules rules) {
    List<String> obstacles = SchemaComparison.of(source.shape(), target.shape(), rules).obstacles();
    if (!obstacles.isEmpty()) {
      throw Problems.refused(String.join("; ", obstacles));
    }
    return new CqlTableCopier(
        source, target, rules, () -> WeakWrites.areAbsent(lease), pacer, host.clock());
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

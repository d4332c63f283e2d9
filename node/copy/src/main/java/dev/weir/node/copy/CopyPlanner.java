package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import dev.weir.messages.WeirException;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.database.driver.DatabaseNode;
import dev.weir.node.database.schema.SchemaFiles;
import dev.weir.node.server.admin.CopyPlanView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Inspects source and target for {@code weir copy plan}: estimates the tables' sizes, and lists
 * obstacles and the schema that the target lacks. It changes nothing.
 */
final class CopyPlanner {

  private static final int TABLES_AT_A_TIME = 8;

  /** The samples of all tables share this time. The command line waits for a minute. */
  private static final Duration SAMPLE_TIME = Duration.ofSeconds(20);

  /** No check of a table starts after this time. */
  private static final Duration PLAN_TIME = Duration.ofSeconds(40);

  private final List<String> obstacles = new ArrayList<>();
  private final CopySpec spec;
  private final CopyHost host;
  private final CopySessions sessions;
  private final long deadlineNanos;
  private final Optional<CqlSession> target;
  private final List<TablePlanner> tables;

  /** Tables share keyspaces and types, whose statements are printed once. */
  private final Set<String> printed = new HashSet<>();

  private final Set<String> printedKeyspaces = new HashSet<>();

  private final Map<String, List<String>> maskStatements = new TreeMap<>();

  private CopyPlanner(CopySpec file, CopyHost host, CopySessions sessions) {
    this.host = host;
    this.sessions = sessions;
    this.deadlineNanos = host.nanos() + PLAN_TIME.toNanos();
    sessions.connectTarget();
    Optional<String> unfit =
        sessions
            .targetProblem()
            .or(() ->
                sessions
                    .target()
                    .flatMap(other ->
                        TargetChecks.mistakenIdentity(
                            sessions.source(), other, host.source().keyspace()))
                    .map(what -> "the target at %s %s".formatted(file.target(), what)));
    unfit.ifPresent(obstacles::add);
    this.target = sessions.target().filter(_ -> unfit.isEmpty());
    CopySpec expanded = file.withTables(expand(file, host, sessions.source(), obstacles));
    this.spec = expanded;
    this.tables =
        expanded.tables().stream()
            .map(name -> new TablePlanner(name, expanded, host, sessions.source()))
            .toList();
  }

  /** Says why a saved plan cannot start now, such as rows in the target. Blocks. */
  static List<String> obstaclesToStart(CopySpec spec, CopyHost host) {
    if (spec.to().isEmpty()) {
      return List.of();
    }
    requireEncryption(spec, host);
    try (CopySessions sessions = new CopySessions(spec, host)) {
      CopyPlanner planner = new CopyPlanner(spec, host, sessions);
      planner.requireEncryptedNodes();
      planner.forEachTable(table -> table.check(planner.target, false));
      planner.checkMasks();
      return planner.allObstacles();
    }
  }

  /**
   * Plans a copy, with driver sessions of its own. Blocks for seconds.
   *
   * @param isRunning whether this copy has started, so that the target's rows are its own
   */
  static CopyPlanView plan(CopySpec spec, CopyHost host, boolean isRunning) {
    if (!isRunning) {
      requireEncryption(spec, host);
    }
    try (CopySessions sessions = new CopySessions(spec, host)) {
      CopyPlanner planner = new CopyPlanner(spec, host, sessions);
      if (!isRunning) {
        planner.requireEncryptedNodes();
      }
      return planner.view(isRunning);
    }
  }

  /** Runs before the first connection, which would carry the target's password. */
  private static void requireEncryption(CopySpec spec, CopyHost host) {
    if (host.encrypts() && spec.to().filter(TargetSpec::lacksEncryption).isPresent()) {
      throw unencrypted("the target");
    }
  }

  /** Runs before the first row, but only a connection tells which nodes the target has. */
  private void requireEncryptedNodes() {
    List<DatabaseNode> listed =
        target.map(session -> DatabaseNode.listOf(session.getMetadata())).orElse(List.of());
    List<String> remote = spec.to().map(to -> to.unencryptedAmong(listed)).orElse(List.of());
    if (host.encrypts() && !remote.isEmpty()) {
      throw unencrypted("the target's node " + remote.getFirst());
    }
  }

  private static WeirException unencrypted(String receiver) {
    return Problems.refused(
        ("the source or its drivers use TLS, but the rows would reach %s unencrypted; set to.tls in"
                + " the file, or to.plaintext: true")
            .formatted(receiver));
  }

  /** Replaces each {@code KEYSPACE.*} by its tables. The driver lists views apart from them. */
  private static List<String> expand(
      CopySpec spec, CopyHost host, CqlSession source, List<String> obstacles) {
    Set<String> tables = new LinkedHashSet<>();
    for (String name : spec.tables()) {
      String keyspace = CopySessions.keyspaceOf(name);
      boolean isOwn = keyspace.equals(host.source().keyspace());
      if (isOwn && name.endsWith("*")) {
        obstacles.add("%s is Weir's own keyspace; take %s out of tables".formatted(keyspace, name));
      } else if (isOwn && SchemaFiles.defines(name.substring(keyspace.length() + 1))) {
        // Weir's own writes pass no endpoint, so the target would miss them.
        obstacles.add("%s is Weir's own table; take it out of tables".formatted(name));
      } else if (!name.endsWith("*")) {
        tables.add(name);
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

  private CopyPlanView view(boolean isRunning) {
    long shareNanos =
        SAMPLE_TIME.toNanos() / Math.max(1, Math.ceilDiv(tables.size(), TABLES_AT_A_TIME));
    forEachTable(table -> {
      table.check(target, isRunning);
      table.sample(host.nanos() + shareNanos);
    });
    checkMasks();
    List<TablePlanner> found = tables.stream().filter(table -> table.inSource.isPresent()).toList();
    found.stream()
        .collect(
            Collectors.groupingBy(
                table -> CopySessions.keyspaceOf(table.name), TreeMap::new, Collectors.toList()))
        .forEach(this::checkKeyspace);
    List<CopyPlanView.Table> views = found.stream().map(this::view).toList();
    int nodes = Math.max(1, host.members().get().serving().size());
    double readSeconds = found.stream().mapToDouble(table -> table.size.readSeconds()).sum();
    return new CopyPlanView(
        spec.target(), allObstacles(), views, (long) Math.ceil(readSeconds / nodes), nodes);
  }

  private void checkMasks() {
    var check = new MaskCheck(sessions, host);
    Map<String, List<String>> masked = check.columns(spec);
    obstacles.addAll(check.hiddenInSource(masked).values());
    if (target.isPresent() || spec.into().isPresent()) {
      obstacles.addAll(check.ofTarget(spec, masked));
      maskStatements.putAll(check.statements(spec, masked));
    }
  }

  private void forEachTable(Consumer<TablePlanner> work) {
    Set<String> unchecked = ConcurrentHashMap.newKeySet();
    Consumer<TablePlanner> inTime =
        table -> {
          if (host.nanos() - deadlineNanos < 0) {
            work.accept(table);
          } else {
            unchecked.add(table.name);
          }
        };
    try (ExecutorService threads =
        Executors.newFixedThreadPool(TABLES_AT_A_TIME, Thread.ofVirtual().factory())) {
      tables.stream()
          .map(table -> CompletableFuture.runAsync(() -> inTime.accept(table), threads))
          .toList()
          .forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    if (!unchecked.isEmpty()) {
      obstacles.add(
          "the databases are too slow: %d tables are unchecked after %d s; try again, or copy fewer tables"
              .formatted(unchecked.size(), PLAN_TIME.toSeconds()));
    }
  }

  private List<String> allObstacles() {
    return Stream.concat(
            obstacles.stream(), tables.stream().flatMap(table -> table.obstacles.stream()))
        .toList();
  }

  /**
   * Checks whether a keyspace spans data centres, and whether the target accepts lightweight
   * transactions in it. The notes are added to the keyspace's first table.
   */
  private void checkKeyspace(String keyspace, List<TablePlanner> members) {
    TablePlanner first = members.getFirst();
    Map<String, String> replication =
        CopySessions.keyspace(sessions.source(), first.name).orElseThrow().getReplication();
    if (replication.keySet().stream().filter(key -> !key.equals("class")).count() > 1) {
      first.notes.add(
          "%s: spans several data centres; a write through an endpoint outside region %s voids the proof"
              .formatted(keyspace, host.region()));
    }
    List<TableShape> candidates =
        members.stream()
            .flatMap(table -> table.inTarget.stream())
            .filter(shape -> !shape.has(Column.Kind.COUNTER))
            .toList();
    if (!candidates.isEmpty()) {
      tryLwt(keyspace, candidates)
          .ifPresent(why ->
              first.notes.add(
                  "%s: the plan could not try a conditional write in the target: %s"
                      .formatted(keyspace, why)));
    }
  }

  /**
   * Tries a lightweight transaction in the target, and records a refusal as an obstacle. The mirror
   * sends none, so a refusal would otherwise show only after the application has moved.
   *
   * @return why the transaction could not be tried; empty if the target answered
   */
  private Optional<String> tryLwt(String keyspace, List<TableShape> candidates) {
    Optional<String> cql =
        candidates.stream().flatMap(shape -> TargetChecks.futileLwt(shape).stream()).findFirst();
    if (cql.isEmpty()) {
      return Optional.of("no table has a simple key and a further column");
    }
    if (host.nanos() - deadlineNanos >= 0) {
      return Optional.of("the databases are too slow");
    }
    try {
      target.orElseThrow().execute(TargetChecks.statement(cql.get()));
    } catch (InvalidQueryException e) {
      obstacles.add(
          ("%s: the target refuses conditional writes (%s); ScyllaDB's tablets are the usual cause,"
                  + " so create the keyspace again with tablets = {'enabled': false}")
              .formatted(keyspace, Problems.describe(e)));
    } catch (QueryValidationException e) {
      obstacles.add(
          "%s: the target refuses a conditional write: %s"
              .formatted(keyspace, Problems.describe(e)));
    } catch (DriverException e) {
      return Optional.of(Problems.describe(e));
    }
    return Optional.empty();
  }

  private CopyPlanView.Table view(TablePlanner table) {
    List<String> create =
        target.filter(_ -> table.inTarget.isEmpty()).stream()
            .flatMap(database -> statements(table.name, table.inSource.orElseThrow(), database))
            .filter(printed::add)
            .collect(Collectors.toCollection(ArrayList::new));
    create.addAll(maskStatements.getOrDefault(table.name, List.of()));
    int ranges = table.size.ranges(spec.rangeBytes(), tables.size());
    return new CopyPlanView.Table(
        table.name, table.size.rows(), table.size.bytes(), ranges, table.notes, create);
  }

  /** Returns the statements for what the target lacks: the keyspace, types, and the table. */
  private Stream<String> statements(String name, TableShape shape, CqlSession database) {
    Optional<KeyspaceMetadata> keyspace = CopySessions.keyspace(database, name);
    List<String> statements = new ArrayList<>();
    if (keyspace.isEmpty() && printedKeyspaces.add(shape.keyspace())) {
      String datacenter = spec.to().orElseThrow().datacenter();
      long nodes =
          database.getMetadata().getNodes().values().stream()
              .filter(node -> datacenter.equals(node.getDatacenter()))
              .count();
      statements.add(
          TargetSchema.keyspace(
              shape.keyspace(), datacenter, nodes, TargetChecks.hasTablets(database)));
    }
    TargetSchema.userTypes(shape)
        .filter(type -> keyspace.flatMap(has -> has.getUserDefinedType(type.getName())).isEmpty())
        .forEach(type -> statements.add(TargetSchema.type(type)));
    statements.add(TargetSchema.table(shape));
    return statements.stream();
  }
}

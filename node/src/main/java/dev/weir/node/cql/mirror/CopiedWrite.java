package dev.weir.node.cql.mirror;

import dev.weir.node.copy.missed.MissedWrite;
import dev.weir.node.cql.protocol.BodyReader;
import dev.weir.node.cql.protocol.RequestStatements;
import dev.weir.node.cql.statements.RowAccess;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * What one request writes to the copied tables.
 *
 * @param statements those on copied tables
 * @param understood false if a statement's table is unknown
 * @param repeatable whether the whole request may run on the target
 */
record CopiedWrite(List<StatementKeys> statements, boolean understood, boolean repeatable) {

  /** Returns empty if the request writes to no copied table. */
  static Optional<CopiedWrite> of(
      RequestStatements request,
      MirrorPlan plan,
      Function<RequestStatements.Part, Optional<List<RowAccess>>> parser) {
    List<StatementKeys> copied = new ArrayList<>(1);
    boolean understood = true;
    boolean repeatable = plan.target().isPresent();
    for (RequestStatements.Part part : request.parts()) {
      Optional<List<RowAccess>> accesses = parser.apply(part);
      understood &= accesses.isPresent();
      for (RowAccess access : accesses.orElse(List.of())) {
        MirrorPlan.Table table = plan.tables().get(access.table());
        if (table == null) {
          repeatable = false;
        } else {
          copied.add(new StatementKeys(access, table, part.values()));
          // A link has one keyspace for the names without one.
          repeatable &=
              copied.getLast().isRepeatable()
                  && keyspaceOf(access).equals(keyspaceOf(copied.getFirst().access()));
        }
      }
    }
    return understood && copied.isEmpty()
        ? Optional.empty()
        : Optional.of(new CopiedWrite(copied, understood, understood && repeatable));
  }

  static String keyspaceOf(RowAccess access) {
    return access.table().substring(0, access.table().indexOf('.'));
  }

  /** The keyspace of a repeatable write. */
  String keyspace() {
    return keyspaceOf(statements.getFirst().access());
  }

  /** Returns the partitions' slots in {@link UnfinishedWrites}. */
  int[] slots() {
    IntStream.Builder slots = IntStream.builder();
    if (!understood) {
      slots.add(UnfinishedWrites.ANY_PARTITION);
    }
    for (StatementKeys statement : statements) {
      statement
          .partitions()
          .ifPresentOrElse(
              keys ->
                  keys.forEach(
                      key -> slots.add(UnfinishedWrites.slotOf(StatementKeys.hashOf(key)))),
              () -> slots.add(UnfinishedWrites.ANY_PARTITION));
    }
    return slots.build().toArray();
  }

  /** Returns the slots of the rows that {@link #reportKnownRowsTo} reports. */
  int[] knownSlots() {
    return IntStream.of(slots()).filter(slot -> slot != UnfinishedWrites.ANY_PARTITION).toArray();
  }

  boolean mayEmptyRow() {
    return statements.stream().anyMatch(StatementKeys::mayEmptyRow);
  }

  /** Reports the rows for a repair. */
  void reportTo(MirrorPlan.MissedWrites missed, boolean unsettled) {
    if (!understood) {
      missed.onUnknownRows("a write was too long to read, or its text was unknown");
    }
    for (StatementKeys statement : statements) {
      if (!report(statement, missed, unsettled)) {
        missed.onUnknownRows(
            "a write to %s did not reach the target, and its partition key is unknown"
                .formatted(statement.access().table()));
      }
    }
  }

  /** Reports the rows of a write that the target has, as far as their keys are known. */
  void reportKnownRowsTo(MirrorPlan.MissedWrites missed) {
    statements.forEach(statement -> report(statement, missed, false));
  }

  private static boolean report(
      StatementKeys statement, MirrorPlan.MissedWrites missed, boolean unsettled) {
    Optional<List<List<ByteBuffer>>> keys = statement.rows();
    for (List<ByteBuffer> key : keys.orElse(List.of())) {
      missed.onKey(
          statement.access().table(),
          copyOf(key),
          unsettled ? MissedWrite.BELOW_QUORUM : MissedWrite.PLAIN);
    }
    return keys.isPresent();
  }

  private static List<ByteBuffer> copyOf(List<ByteBuffer> key) {
    return key.stream().map(view -> ByteBuffer.wrap(BodyReader.bytesOf(view))).toList();
  }
}

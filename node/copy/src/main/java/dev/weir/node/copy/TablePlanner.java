package dev.weir.node.copy;

import static java.util.stream.Collectors.joining;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import dev.weir.node.copy.messages.MessageCopy;
import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.SchemaComparison;
import dev.weir.node.copy.rows.schema.TableShape;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Checks one table for {@code weir copy plan}. It collects the table's estimated size, the
 * obstacles that prevent its copy, and notes for the operator. One thread at a time uses it;
 * methods block.
 */
final class TablePlanner {

  /**
   * The oldest plausible write time. A current timestamp in seconds or milliseconds, read as
   * microseconds, lies before it.
   */
  private static final long OLDEST_MICROS =
      TimeUnit.SECONDS.toMicros(Instant.parse("2000-01-01T00:00:00Z").getEpochSecond());

  private static final Duration MAX_AHEAD = Duration.ofHours(1);

  final String name;
  final List<String> obstacles = new ArrayList<>();
  final List<String> notes = new ArrayList<>();
  Optional<TableShape> inSource = Optional.empty();
  Optional<TableShape> inTarget = Optional.empty();
  TableEstimate size = TableEstimate.UNKNOWN;

  private final CopySpec spec;
  private final CopyHost host;
  private final CqlSession source;
  private final TableRules rules;

  TablePlanner(String name, CopySpec spec, CopyHost host, CqlSession source) {
    this.name = name;
    this.spec = spec;
    this.host = host;
    this.source = source;
    this.rules = spec.rules(name);
  }

  /**
   * Compares the schemas, and looks for rows in the target.
   *
   * @param target empty if there is none to ask
   * @param isRunning whether the target's rows are the copy's own
   */
  void check(Optional<CqlSession> target, boolean isRunning) {
    inSource = Copiers.shape(source, name);
    if (inSource.isEmpty()) {
      obstacles.add(Copiers.missing("source", name));
    } else if (spec.into().isPresent()) {
      if (!isRunning && !rules.overwrites() && host.messages().hasChannels()) {
        refuse(
            "Weir has messages, and the backfill overwrites one that has a row's channel and id. If"
                + " that may happen, pass --overwrite");
      }
    } else if (target.isPresent()) {
      inTarget = Copiers.shape(target.get(), name);
      // A missing table will be created like the source's, so the same losses apply.
      SchemaComparison comparison =
          SchemaComparison.of(inSource.get(), inTarget.orElse(inSource.get()), rules);
      obstacles.addAll(comparison.obstacles());
      notes.addAll(comparison.losses());
      noteIndexes(target.get());
      if (inTarget.isEmpty()) {
        obstacles.add(Copiers.missing("target", name));
      } else if (!isRunning) {
        TargetChecks.ownRows(target.get(), inTarget.get()).ifPresent(this::onOwnRows);
      }
    }
  }

  private void onOwnRows(String finding) {
    if (rules.overwrites()) {
      note(
          "%s; the copy overwrites them, and deletes those that the source lacks"
              .formatted(finding));
      if (rules.elementTtl().isPresent() || rules.rowTtl().isPresent()) {
        note(
            "the target keeps TTLs that an earlier copy has guessed; truncate its table if they"
                + " were wrong");
      }
    } else {
      refuse(
          ("%s, which the copy would overwrite or delete. Are source and target swapped? If these"
                  + " rows may be lost, pass --overwrite")
              .formatted(finding));
    }
  }

  private void noteIndexes(CqlSession target) {
    List<CqlIdentifier> present = indexesAndViews(target).toList();
    String lacking =
        indexesAndViews(source)
            .filter(each -> !present.contains(each))
            .map(CqlIdentifier::asInternal)
            .sorted()
            .collect(joining(", "));
    if (!lacking.isEmpty()) {
      note("the copy creates no indexes or views; the target lacks %s".formatted(lacking));
    }
  }

  private Stream<CqlIdentifier> indexesAndViews(CqlSession database) {
    Optional<KeyspaceMetadata> keyspace = CopySessions.keyspace(database, name);
    Optional<TableMetadata> table = CopySessions.table(database, name);
    return keyspace.isEmpty() || table.isEmpty()
        ? Stream.empty()
        : Stream.concat(
            table.get().getIndexes().keySet().stream(),
            keyspace.get().getViewsOnTable(table.get().getName()).keySet().stream());
  }

  /** Samples the source, after {@link #check}. */
  void sample(long deadlineNanos) {
    TableShape shape = inSource.orElse(null);
    if (shape == null) {
      return;
    }
    spec.into()
        .ifPresent(into -> {
          MessageCopy.Plan plan =
              host.messages().plan(source, shape.keyspace(), shape.name(), into);
          obstacles.addAll(plan.obstacles());
          notes.addAll(plan.notKept());
        });
    if (!shape.obstacles().isEmpty()) {
      return;
    }
    CqlTable table = new CqlTable(source, shape);
    TableSample sample = new TableSample(table, rules, host::nanos);
    try {
      sample.read(spec.tables().size(), deadlineNanos);
    } catch (IllegalStateException e) {
      // The driver fails so on the description of some vectors.
      refuse(
          "the copy cannot read a column's type, such as a vector of user-defined values (%s)"
              .formatted(Problems.describe(e)));
      return;
    }
    size = TableEstimate.of(table, sample);
    sample.failure.ifPresent(why ->
        note(
            "a part of the sample failed (%s), so the plan may miss rows and obstacles"
                .formatted(why)));
    if (size.isFromStatistics()) {
      note(
          "the sample met few partitions, so the size rests on the source's statistics; they lack"
              + " rows that are not yet on disk, and ScyllaDB's may count one shard only");
    }
    if (spec.to().isPresent() && !shape.has(Column.Kind.COUNTER)) {
      checkTtls(shape, sample);
      checkWriteTimes(sample);
    }
  }

  private void checkTtls(TableShape shape, TableSample sample) {
    if (rules.rowTtl().isEmpty() && (sample.doubtfulRows > 0 || shape.defaultTtl() > 0)) {
      refuse(
          ("%s%,d of %,d sampled rows have no lasting cell, and no read tells when the key of such"
                  + " a row expires; set row-ttl in the file to none (the key stays), cells (it"
                  + " expires with its last cell) or default (the table's default TTL)")
              .formatted(
                  shape.defaultTtl() > 0 ? "the table has a default TTL; " : "",
                  sample.doubtfulRows,
                  sample.rows));
    }
    double scale = (double) size.rows() / Math.max(1, sample.rows);
    if (rules.rowTtl().isPresent() && sample.doubtfulRows > 0) {
      note(
          "about %,d row markers get a guessed TTL (row-ttl)"
              .formatted(Math.round(sample.doubtfulRows * scale)));
    }
    if (rules.elementTtl().isPresent() && sample.untimedElements > 0) {
      note(
          "about %,d elements get a guessed TTL (element-ttl)"
              .formatted(Math.round(sample.untimedElements * scale)));
    }
  }

  private void checkWriteTimes(TableSample sample) {
    if (sample.writeMicros.getMin() < OLDEST_MICROS) {
      note(
          "the write time %d is not a recent time in microseconds; a repair's deletion may hide later writes of that kind"
              .formatted(sample.writeMicros.getMin()));
    }
    if (sample.writeMicros.getMax()
        > host.clock().micros() + TimeUnit.MICROSECONDS.convert(MAX_AHEAD)) {
      note(
          "the write time %d lies in the future as microseconds; ScyllaDB refuses those over three days ahead"
              .formatted(sample.writeMicros.getMax()));
    }
  }

  private void note(String text) {
    notes.add(name + ": " + text);
  }

  private void refuse(String text) {
    obstacles.add(name + ": " + text);
  }
}

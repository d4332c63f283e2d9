package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.rows.FailureList;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.RangeProgress;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RowCounts;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.read.RowScan;
import dev.weir.node.copy.rows.read.TableRow;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Scans the source and the target once for suspects: rows that may differ. */
final class Search {
  /** A range is missing if the target lacks this many rows, and over half of those seen so far. */
  private static final int MISSING_RANGE_ROWS = 1_000;

  /** A smaller range is missing if the target lacks all its rows, and they are this many. */
  private static final int MISSING_SMALL_RANGE_ROWS = 32;

  private final RowScan inSource;
  private final RowScan inTarget;
  private final RuledTtls ttls;
  private final RangeProgress progress;
  private final RowCounts counts = new RowCounts(() -> failures().toList());
  private long sourceRows;
  private long targetRows;
  private long lacking;
  private long reported;

  Search(BothSides sides, TokenRange range, RuledTtls ttls, RangeProgress progress) {
    this.inSource = sides.source().scan(range, sides.sourceLevel(), this::report);
    this.inTarget = sides.target().scan(range, sides.targetLevel(), this::report);
    this.ttls = ttls;
    this.progress = progress;
  }

  Search(BothSides sides, KeyPrefix key, long sinceMillis, RuledTtls ttls, RangeProgress progress) {
    this.inSource = sides.source().scan(key, sinceMillis, sides.sourceLevel(), this::report);
    this.inTarget = sides.target().scan(key, sinceMillis, sides.targetLevel(), this::report);
    this.ttls = ttls;
    this.progress = progress;
  }

  void run(Consumer<RowDifference> onSuspect) {
    merge(0, onSuspect, false);
  }

  /** Like {@link #run}, but stops and returns false once the range proves to be missing. */
  boolean runUnlessMissing(long graceSeconds, Consumer<RowDifference> onSuspect) {
    merge(graceSeconds, onSuspect, true);
    return !lacksMost() && (lacking < sourceRows || lacking < MISSING_SMALL_RANGE_ROWS);
  }

  /** The source's rows that the scan of the target has not shown. */
  long lacking() {
    return lacking;
  }

  long sourceRows() {
    return sourceRows;
  }

  /** The target's rows, with the static ones. */
  long targetRows() {
    return targetRows;
  }

  /** Returns the counts and failures, without differences. */
  RangeResult result() {
    var merged = new FailureList();
    failures().forEach(merged::add);
    return counts.result(merged.toList());
  }

  private void merge(long graceSeconds, Consumer<RowDifference> onSuspect, boolean mayStop) {
    BooleanSupplier stops = () -> mayStop && lacksMost();
    ScanMerge.Pairs pairs =
        (ofSource, ofTarget) -> {
          if (!stops.getAsBoolean()) {
            count(ofSource, ofTarget);
            RowDifference.between(ofSource, ofTarget, graceSeconds)
                .filter(difference -> !isLeftOut(difference.row()))
                .ifPresent(difference -> {
                  lacking += ofTarget == null && !difference.row().isStatic() ? 1 : 0;
                  onSuspect.accept(difference);
                });
          }
        };
    new ScanMerge(
            () -> stops.getAsBoolean() ? null : inSource.next(),
            () -> stops.getAsBoolean() ? null : inTarget.next(),
            pairs,
            ScanMerge.MAX_WAITING_BYTES)
        .run();
    report();
  }

  private void count(@Nullable TableRow ofSource, @Nullable TableRow ofTarget) {
    targetRows += ofTarget == null ? 0 : 1;
    if (ofSource != null) {
      int rows = ofSource.isStatic() ? 0 : 1;
      sourceRows += rows;
      counts.add(ofSource.token(), rows, ttls.guessed(ofSource), 0);
    }
  }

  private boolean lacksMost() {
    return lacking >= MISSING_RANGE_ROWS && 2 * lacking > sourceRows;
  }

  /**
   * Whether a scan has failed at the row's token. Rereading such a row could fail the whole range.
   */
  private boolean isLeftOut(TableRow row) {
    return failures().anyMatch(failure -> failure.range().has(row.token()));
  }

  private Stream<Failure> failures() {
    return Stream.concat(inSource.failures().stream(), inTarget.failures().stream());
  }

  private void report() {
    int fresh = Math.toIntExact(sourceRows - reported);
    reported = sourceRows;
    progress.onRows(fresh);
  }
}

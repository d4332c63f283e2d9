package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.FailureList;
import dev.weir.node.copy.rows.RangeProgress;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.RowCounts;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.read.Cell;
import dev.weir.node.copy.rows.read.RowScan;
import dev.weir.node.copy.rows.read.TableRow;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the rows of one scan to the target, and tracks how far the target has acknowledged them.
 */
final class RangeCopy implements WriteBatches.Listener {
  /** A target that refuses more batches of a range is taken to refuse all. */
  private static final int MAX_REFUSED_BATCHES = 10;

  private final TokenRange range;
  private final BothSides sides;
  private final RowScan scan;
  private final RuledTtls ttls;
  private final RangeProgress progress;
  private final FailureList failures = new FailureList();
  private final RowCounts counts = new RowCounts(this::failuresSoFar);
  private long writtenUpTo;
  private int refused;

  RangeCopy(TokenRange range, BothSides sides, RuledTtls ttls, RangeProgress progress) {
    this.range = range;
    this.sides = sides;
    this.scan = sides.source().scan(range, () -> progress.onRows(0));
    this.ttls = ttls;
    this.progress = progress;
    this.writtenUpTo = range.after();
  }

  /** The batches must report to this object. */
  RangeResult run(RowWriter writer, WriteBatches batches) {
    try {
      for (TableRow row = scan.next(); row != null; row = scan.next()) {
        copy(row, writer, batches);
      }
      batches.flush();
    } catch (DatabaseFailure failure) {
      failures.add(failure.leavingOut(new TokenRange(writtenUpTo, range.upTo()), false));
    }
    scan.failures().forEach(failures::add);
    return counts.result(failures.toList());
  }

  @Override
  public void onWritten(long lastToken, int rows) {
    writtenUpTo = lastToken - 1;
    progress.onRows(rows);
  }

  @Override
  public void onRefused(TokenRange tokens, DatabaseFailure failure) {
    if (++refused > MAX_REFUSED_BATCHES) {
      throw failure;
    }
    failures.add(failure.leavingOut(tokens, false));
    progress.onRows(0);
  }

  private void copy(TableRow row, RowWriter writer, WriteBatches batches) {
    long token = row.token();
    List<Cell> cells = row.cells();
    long guessed = ttls.guessed(row, cells);
    if (!writer.copy(row, cells, this::inTarget)) {
      failures.add(
          new Failure(new TokenRange(token - 1, token), Side.SOURCE, false, ttls.refusal(row)));
      return;
    }
    counts.add(token, row.isStatic() ? 0 : 1, guessed, 0);
    if (!row.isStatic()) {
      batches.endRow();
    }
  }

  private List<Cell> inTarget(TableRow row) {
    return sides
        .target()
        .look(List.of(row.key()), sides.targetLevel(), () -> progress.onRows(0))
        .getFirst()
        .map(TableRow::cells)
        .orElse(List.of());
  }

  private List<Failure> failuresSoFar() {
    return Stream.concat(failures.toList().stream(), scan.failures().stream()).toList();
  }
}

package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.missed.MissedWrite;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.FailureList;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.RangeProgress;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.TableCopier;
import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.read.RowScan;
import dev.weir.node.copy.rows.read.TableReader;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.copy.rows.schema.SchemaComparison;
import dev.weir.node.copy.rows.schema.TableShape;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Copies a table into one with the same columns. Values pass as bytes, and are never decoded. */
public final class CqlTableCopier implements TableCopier {
  /** A target that refuses more batches of a range is taken to refuse all. */
  private static final int MAX_REFUSED_BATCHES = 10;

  /** A repair fails on the first refused write. */
  private static final WriteBatches.Listener REFUSAL_FAILS =
      new WriteBatches.Listener() {
        @Override
        public void onWritten(long lastToken, int rows) {}

        @Override
        public void onRefused(TokenRange tokens, DatabaseFailure failure) {
          throw failure;
        }
      };

  private final CqlTable target;
  private final TableShape shape;
  private final TableReader sourceRows;
  private final TableReader targetRows;
  private final WriteStatements statements;
  private final Pacer pacer;
  private final CopyClock clock;

  /**
   * Does not block.
   *
   * @param quorumSuffices whether every write that was mirrored so far has reached a quorum of the
   *     source; ask it after the read of the target
   * @throws IllegalArgumentException if the schemas have an obstacle
   */
  public CqlTableCopier(
      CqlTable source,
      CqlTable target,
      TableRules rules,
      BooleanSupplier quorumSuffices,
      Pacer pacer,
      CopyClock clock) {
    List<String> obstacles = SchemaComparison.of(source.shape(), target.shape(), rules).obstacles();
    if (!obstacles.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", obstacles));
    }
    this.target = target;
    this.shape = target.shape();
    this.sourceRows = new TableReader(source, Side.SOURCE, pacer, clock);
    this.targetRows = new TableReader(target, Side.TARGET, pacer, clock);
    this.statements = new WriteStatements(target);
    this.pacer = pacer;
    this.clock = clock;
  }

  @Override
  public RangeResult copy(TokenRange range, RangeProgress progress) {
    return shape.has(Kind.COUNTER) ? copyCounters(range, progress) : copyCells(range, progress);
  }

  @Override
  public RangeResult compare(TokenRange range, RangeProgress progress) {
    var search = new Search(progress);
    var comparison = new Comparison(shape, search.sides, clock, progress);
    try {
      search.run(range, Comparison.GRACE_SECONDS, comparison::suspect);
      comparison.judge();
    } catch (DatabaseFailure failure) {
      return comparison.result(0, List.of(failure.leavingOut(range, false)));
    }
    return comparison.result(search.rows, search.failures.toList());
  }

  @Override
  public boolean recheck(KeyPrefix key, MissedWrite write, RangeProgress progress) {
    return repair(key, write, progress);
  }

  @Override
  public boolean repair(KeyPrefix key, MissedWrite write, RangeProgress progress) {
    var search = new Search(progress);
    var isEqual = new AtomicBoolean(true);
    try (var batches = new WriteBatches(target, pacer, clock, REFUSAL_FAILS)) {
      var repair = new Repair(search.sides, writer(batches), batches, _ -> isEqual.set(false));
      if (key.values().size() == shape.primaryKey().size()) {
        repair.suspect(key);
      } else {
        search.run(key, repair);
      }
      repair.mendSuspects();
      // A write that names a row may set static cells too. They come last, as they may be
      // unreadable.
      int partitionKeySize = shape.partitionKey().size();
      if (shape.hasStatics() && key.values().size() > partitionKeySize) {
        repair.suspect(new KeyPrefix(key.values().subList(0, partitionKeySize)));
        repair.mendSuspects();
      }
    }
    return isEqual.get();
  }

  private RangeResult copyCells(TokenRange range, RangeProgress progress) {
    var written = new Written(range, progress);
    RowScan scan = sourceRows.scan(range, () -> progress.onRows(0));
    try (var batches = new WriteBatches(target, pacer, clock, written)) {
      RowWriter writer = writer(batches);
      for (TableRow row = scan.next(); row != null; row = scan.next()) {
        writer.copy(row);
        if (!row.isStatic()) {
          batches.endRow();
        }
      }
      batches.flush();
    } catch (DatabaseFailure failure) {
      written.failures.add(failure.leavingOut(new TokenRange(written.upTo, range.upTo()), false));
    }
    scan.failures().forEach(written.failures::add);
    return new RangeResult(written.rows, written.failures.toList(), 0, List.of(), 0);
  }

  /** A counter can only be added to, so its history is a repair of the range. */
  private RangeResult copyCounters(TokenRange range, RangeProgress progress) {
    var search = new Search(progress);
    try (var batches = new WriteBatches(target, pacer, clock, REFUSAL_FAILS)) {
      var repair = new Repair(search.sides, writer(batches), batches, progress::onRepairNeeded);
      search.run(range, 0, repair::suspect);
      repair.mendSuspects();
    } catch (DatabaseFailure failure) {
      return new RangeResult(0, List.of(failure.leavingOut(range, false)), 0, List.of(), 0);
    }
    return new RangeResult(search.rows, search.failures.toList(), 0, List.of(), 0);
  }

  private RowWriter writer(WriteBatches batches) {
    return new RowWriter(shape, statements, batches, clock);
  }

  /** Scans both sides for suspects: keys whose rows may differ. */
  private final class Search {
    private final RangeProgress progress;
    private final BothSides sides = new BothSides(sourceRows, targetRows, this::report);
    private final FailureList failures = new FailureList();
    private long rows;
    private long reported;

    Search(RangeProgress progress) {
      this.progress = progress;
    }

    void run(TokenRange range, long graceSeconds, Consumer<KeyPrefix> onSuspect) {
      RowScan inSource = sourceRows.scan(range, this::report);
      RowScan inTarget = targetRows.scan(range, this::report);
      merge(
          inSource,
          inTarget,
          graceSeconds,
          suspect -> {
            if (!isLeftOut(inSource, suspect) && !isLeftOut(inTarget, suspect)) {
              onSuspect.accept(suspect.key());
            }
          });
      inSource.failures().forEach(failures::add);
      inTarget.failures().forEach(failures::add);
    }

    void run(KeyPrefix key, Repair repair) {
      merge(
          sourceRows.scan(key, this::report),
          targetRows.scan(key, this::report),
          0,
          suspect -> repair.suspect(suspect.key()));
    }

    private void merge(
        RowScan inSource, RowScan inTarget, long graceSeconds, Consumer<TableRow> onSuspect) {
      ScanMerge.Pairs pairs =
          (ofSource, ofTarget) -> {
            rows += ofSource == null || ofSource.isStatic() ? 0 : 1;
            RowDifference.between(ofSource, ofTarget, graceSeconds)
                .ifPresent(difference -> onSuspect.accept(difference.row()));
          };
      new ScanMerge(inSource::next, inTarget::next, pairs, ScanMerge.MAX_WAITING_BYTES).run();
      report();
    }

    /** A look at such a row could fail, and with it the whole range. */
    private static boolean isLeftOut(RowScan scan, TableRow row) {
      return scan.failures().stream()
          .map(RangeResult.Failure::range)
          .anyMatch(range -> range.after() < row.token() && row.token() <= range.upTo());
    }

    private void report() {
      int fresh = Math.toIntExact(rows - reported);
      reported = rows;
      progress.onRows(fresh);
    }
  }

  /** How far the target has acknowledged a range. */
  private static final class Written implements WriteBatches.Listener {
    private final RangeProgress progress;
    private final FailureList failures = new FailureList();
    private long upTo;
    private long rows;
    private int refused;

    Written(TokenRange range, RangeProgress progress) {
      this.progress = progress;
      this.upTo = range.after();
    }

    @Override
    public void onWritten(long lastToken, int batchRows) {
      upTo = lastToken - 1;
      rows += batchRows;
      progress.onRows(batchRows);
    }

    @Override
    public void onRefused(TokenRange tokens, DatabaseFailure failure) {
      if (++refused > MAX_REFUSED_BATCHES) {
        throw failure;
      }
      failures.add(failure.leavingOut(tokens, false));
      progress.onRows(0);
    }
  }
}

package dev.weir.node.copy.rows.read;

import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.FailureList;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.read.RowSlice.Rows;
import dev.weir.node.copy.rows.read.RowSlice.Tokens;
import dev.weir.node.copy.rows.schema.TableShape;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The slices that a scan has yet to read, in the table's order. A slice whose read fails, for
 * example on too many tombstones, is replaced by smaller ones, or left out. It does no I/O.
 */
final class ScanPlan {
  /**
   * The first failure halves a slice, and each further one makes twice as many pieces, up to 16. A
   * failing read is expensive, and 64 of them would be needed to reach a token by halves.
   */
  private static final int MAX_HALVINGS_AT_ONCE = 4;

  /** After this many failed reads, a scan leaves out its rest. One partition takes about 40. */
  static final int MAX_FAILED_READS = 1_000;

  /** A slice, and the number of times that the slices around it were divided. */
  private record Part(RowSlice slice, int splits) {}

  /** A divided partition that has shown no row yet, and the number of parts after it. */
  private record HiddenStatics(RowSlice partition, DatabaseFailure cause, int partsBehind) {}

  private final Slicer slicer;
  private final boolean hasStatics;
  private final boolean isOfKey;
  private final Deque<Part> parts = new ArrayDeque<>();
  private final FailureList failures = new FailureList();
  private @Nullable TableRow lastOfSlice;
  private @Nullable HiddenStatics hiddenStatics;
  private @Nullable DatabaseFailure unreadable;
  private int failedReads;

  ScanPlan(TableShape shape, RowSlice whole) {
    slicer = new Slicer(shape);
    hasStatics = shape.hasStatics();
    isOfKey = whole instanceof Rows;
    parts.add(new Part(whole, 0));
  }

  /**
   * Returns the slice to read, or null at the end.
   *
   * @throws DatabaseFailure at the end of a key's scan that left rows out
   */
  @Nullable RowSlice current() {
    Part part = parts.peekFirst();
    if (part == null && isOfKey && unreadable != null) {
      throw unreadable;
    }
    return part == null ? null : part.slice();
  }

  boolean hasStatics() {
    return hasStatics;
  }

  List<Failure> failures() {
    return failures.toList();
  }

  /** Notes the last row of a page. */
  void onRow(TableRow row) {
    lastOfSlice = row;
    hiddenStatics = null;
  }

  /** Notes the last page of the current slice. */
  void onEnd() {
    replaceCurrent(List.of(), 0);
  }

  /**
   * Notes that the current slice is too much for a database that answers other reads.
   *
   * @param wasSmallestPage whether the read asked for a single row
   */
  void onFailure(DatabaseFailure cause, boolean wasSmallestPage) {
    Part part = parts.getFirst();
    RowSlice slice = part.slice();
    if (++failedReads >= MAX_FAILED_READS) {
      parts.forEach(each -> leaveOut(each.slice(), cause));
      parts.clear();
    } else if (lastOfSlice != null) {
      List<RowSlice> rest = slicer.after(slice, lastOfSlice.token(), lastOfSlice.key().values());
      replaceCurrent(rest, part.splits());
    } else {
      int halvings = Math.min(part.splits() + 1, MAX_HALVINGS_AT_ONCE);
      List<RowSlice> pieces = slicer.split(slice, 1 << halvings);
      if (!pieces.isEmpty()) {
        if (hasStatics && pieces.getFirst() instanceof Rows && isWholePartitions(slice)) {
          hiddenStatics = new HiddenStatics(slice, cause, parts.size() - 1);
        }
        replaceCurrent(pieces, part.splits() + 1);
      } else if (wasSmallestPage) {
        leaveOut(slice, cause);
        onEnd();
      }
    }
  }

  private void replaceCurrent(List<RowSlice> pieces, int splits) {
    parts.removeFirst();
    pieces.reversed().forEach(piece -> parts.addFirst(new Part(piece, splits)));
    lastOfSlice = null;
    // Parts of a partition show its static cells only beside a row.
    if (hiddenStatics != null && parts.size() == hiddenStatics.partsBehind()) {
      leaveOut(hiddenStatics.partition(), hiddenStatics.cause());
      hiddenStatics = null;
    }
  }

  private void leaveOut(RowSlice slice, DatabaseFailure cause) {
    unreadable = cause;
    failures.add(cause.leavingOut(slice.range(), true));
  }

  private static boolean isWholePartitions(RowSlice slice) {
    return switch (slice) {
      case Tokens _ -> true;
      case Rows rows -> rows.isWholePartition();
    };
  }
}

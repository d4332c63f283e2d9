package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.RangeProgress;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.read.TableReader;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.copy.rows.transfer.BothSides.Look;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Confirms the differences between a copy's source and target in one token range. It rereads the
 * rows that a scan found different (suspects), because a write may have been under way. A row
 * differs if one of its cells differs at every read, and stays the same in the target. A write
 * under way has changed the target by then.
 *
 * <p>A target with rows of its own looks like many deletions. So the rows that only the target has
 * wait until the whole range is read. If there are too many, no repair deletes them.
 */
final class Comparison {
  static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);

  /** A cell this close to its expiry may be gone on one side. */
  static final long GRACE_SECONDS = RowDifference.EXPIRY_TOLERANCE_SECONDS;

  private static final int LOOKS = 3;

  /**
   * The number of reads for a cell that changes only in the source. It is higher than usual,
   * because the cell's repair may be 10 s behind.
   */
  private static final int PATIENT_LOOKS = 6;

  /** Suspects are rechecked together, so that they share the pauses. */
  private static final int MAX_SUSPECTS = 10_000;

  /** Repairs may delete this many of a range's rows from the target, even if that is over half. */
  private static final int FEW_DELETIONS = 10;

  /**
   * Repairs may delete at most this many of a range's rows from the target. Above {@link
   * #FEW_DELETIONS}, they must also be at most half of its rows.
   */
  private static final int MAX_DELETIONS = 10_000;

  /** The hashes of the mismatches that every read of a row has shown. */
  private record Lasting(Set<Integer> ofBoth, Set<Integer> ofTarget) {}

  private final TableShape shape;
  private final BothSides sides;
  private final boolean overwrites;
  private final CopyClock clock;
  private final RangeProgress progress;
  private final Set<KeyPrefix> suspects = new LinkedHashSet<>();
  private final List<String> examples = new ArrayList<>();
  private final List<KeyPrefix> deletions = new ArrayList<>();
  private long onlyInTarget;
  private long changingOnlyInTarget;
  private long differing;
  private long changing;

  Comparison(
      TableShape shape,
      BothSides sides,
      boolean overwrites,
      CopyClock clock,
      RangeProgress progress) {
    this.shape = shape;
    this.sides = sides;
    this.overwrites = overwrites;
    this.clock = clock;
    this.progress = progress;
  }

  void suspect(RowDifference difference) {
    suspects.add(difference.row().key());
    if (suspects.size() == MAX_SUSPECTS) {
      classify();
    }
  }

  /** Rechecks the remaining suspects. Call this once both sides of the range are read. */
  void finish(long targetRows) {
    classify();
    boolean areMost = onlyInTarget > FEW_DELETIONS && 2 * onlyInTarget > targetRows;
    if (!areMost && onlyInTarget <= MAX_DELETIONS) {
      deletions.forEach(progress::onRepairNeeded);
      return;
    }
    differing += changingOnlyInTarget;
    changing -= changingOnlyInTarget;
    examples.addFirst(
        ("the source lacks %d of the target's %d rows in this range, so they are kept; to delete"
                + " them, run weir copy plan FILE --overwrite and compare again")
            .formatted(onlyInTarget, targetRows));
  }

  /** Adds the findings to a result. */
  RangeResult addTo(RangeResult result) {
    return result.withFindings(
        differing, examples.stream().limit(RangeResult.MAX_LISTED).toList(), changing);
  }

  private void classify() {
    Map<KeyPrefix, Lasting> earlier = new HashMap<>();
    for (int round = 1; !suspects.isEmpty(); round++) {
      if (round > 1) {
        clock.pause().accept(BETWEEN_LOOKS);
      }
      List<KeyPrefix> all = List.copyOf(suspects);
      for (int from = 0; from < all.size(); from += TableReader.MAX_LOOKS) {
        List<KeyPrefix> some =
            all.subList(from, Math.min(from + TableReader.MAX_LOOKS, all.size()));
        for (Look look : sides.look(some, () -> progress.onRows(0))) {
          Optional<RowDifference> found = look.difference(GRACE_SECONDS);
          if (found.isEmpty() || decide(found.get(), round, earlier)) {
            suspects.remove(look.key());
          }
        }
      }
    }
  }

  /** Reports a row as differing or changing, or returns false if it needs another read. */
  private boolean decide(RowDifference found, int round, Map<KeyPrefix, Lasting> earlier) {
    Lasting lasting =
        earlier.merge(
            found.row().key(),
            new Lasting(found.fingerprints(), found.fingerprintsOfTarget()),
            (a, b) -> new Lasting(common(a.ofBoth, b.ofBoth), common(a.ofTarget, b.ofTarget)));
    boolean onlySourceChanges = lasting.ofBoth.isEmpty() && !lasting.ofTarget.isEmpty();
    if (round < (onlySourceChanges ? PATIENT_LOOKS : LOOKS)) {
      return false;
    }
    report(found, lasting.ofTarget.isEmpty());
    return true;
  }

  private void report(RowDifference found, boolean isChanging) {
    if (isChanging) {
      changing++;
    } else if (++differing <= RangeResult.MAX_LISTED) {
      examples.add(DifferenceText.of(shape, found));
    }
    if (overwrites || found.source() != null) {
      progress.onRepairNeeded(found.row().key());
      return;
    }
    changingOnlyInTarget += isChanging ? 1 : 0;
    if (++onlyInTarget <= MAX_DELETIONS) {
      deletions.add(found.row().key());
    }
  }

  private static Set<Integer> common(Set<Integer> a, Set<Integer> b) {
    Set<Integer> common = new HashSet<>(a);
    common.retainAll(b);
    return common;
  }
}

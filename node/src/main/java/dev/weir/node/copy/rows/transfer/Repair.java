package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.read.TableReader;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Makes suspected rows equal: it looks, writes the difference, and looks again. */
final class Repair {
  private final BothSides sides;
  private final RowWriter writer;
  private final WriteBatches batches;
  private final Consumer<KeyPrefix> onStillDiffering;

  /** Holds each key once, or the difference of a counter would be added twice. */
  private final Set<KeyPrefix> suspects = new LinkedHashSet<>();

  Repair(
      BothSides sides,
      RowWriter writer,
      WriteBatches batches,
      Consumer<KeyPrefix> onStillDiffering) {
    this.sides = sides;
    this.writer = writer;
    this.batches = batches;
    this.onStillDiffering = onStillDiffering;
  }

  void suspect(KeyPrefix key) {
    suspects.add(key);
    if (suspects.size() == TableReader.MAX_LOOKS) {
      mendSuspects();
    }
  }

  /** The second round deals with row markers, whose times no read tells. */
  void mendSuspects() {
    List<RowDifference> first = sides.look(List.copyOf(suspects), 0);
    suspects.clear();
    List<RowDifference> second = mend(first, false);
    for (RowDifference last : mend(second, true)) {
      boolean isNew = second.stream().anyMatch(earlier -> stemsFromLaterWrite(earlier, last));
      if (!isNew) {
        onStillDiffering.accept(last.row().key());
      }
    }
  }

  /** Returns what differs afterwards. */
  private List<RowDifference> mend(List<RowDifference> differences, boolean isSecondRound) {
    List<RowDifference> confirmed = sides.confirmDeletions(differences);
    confirmed.forEach(difference -> writer.mend(difference, isSecondRound));
    batches.flush();
    return sides.look(BothSides.keys(confirmed), 0);
  }

  /** A later write is mirrored or repaired on its own, so a busy row does not hold this repair. */
  private static boolean stemsFromLaterWrite(RowDifference earlier, RowDifference last) {
    return earlier.row().hasKeyOf(last.row())
        && RowDifference.between(earlier.source(), last.source(), 0).isPresent()
        && Collections.disjoint(earlier.fingerprints(), last.fingerprints());
  }
}

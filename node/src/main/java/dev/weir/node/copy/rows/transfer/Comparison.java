package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.RangeProgress;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.read.TableReader;
import dev.weir.node.copy.rows.schema.TableShape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Judges the suspects of a range. A row differs if one of its cells shows the same difference at
 * three looks. A write on its way to the target is gone by then, or has changed a side.
 */
final class Comparison {
  static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);

  /** Suspects are judged together, so that they share the pauses. */
  private static final int MAX_SUSPECTS = 10_000;

  /** A cell this close to its expiry may be gone on one side. */
  static final long GRACE_SECONDS = RowDifference.EXPIRY_TOLERANCE_SECONDS;

  private final TableShape shape;
  private final BothSides sides;
  private final CopyClock clock;
  private final RangeProgress progress;
  private final Set<KeyPrefix> suspects = new LinkedHashSet<>();
  private final List<String> examples = new ArrayList<>();
  private long differing;
  private long changing;

  Comparison(TableShape shape, BothSides sides, CopyClock clock, RangeProgress progress) {
    this.shape = shape;
    this.sides = sides;
    this.clock = clock;
    this.progress = progress;
  }

  void suspect(KeyPrefix key) {
    suspects.add(key);
    if (suspects.size() == MAX_SUSPECTS) {
      judge();
    }
  }

  /** Judges the suspects so far. */
  void judge() {
    Map<KeyPrefix, Set<Integer>> first = new LinkedHashMap<>();
    look(suspects, found -> first.put(found.row().key(), found.fingerprints()));
    suspects.clear();
    Map<KeyPrefix, Set<Integer>> unchanged = new LinkedHashMap<>();
    lookLater(
        first.keySet(),
        found -> {
          Set<Integer> common = new HashSet<>(found.fingerprints());
          common.retainAll(first.getOrDefault(found.row().key(), Set.of()));
          unchanged.put(found.row().key(), common);
        });
    lookLater(
        unchanged.keySet(),
        found -> report(found, unchanged.getOrDefault(found.row().key(), Set.of())));
  }

  RangeResult result(long rows, List<Failure> failures) {
    return new RangeResult(rows, failures, differing, List.copyOf(examples), changing);
  }

  private void report(RowDifference found, Set<Integer> unchanged) {
    if (Collections.disjoint(found.fingerprints(), unchanged)) {
      changing++;
    } else if (++differing <= RangeResult.MAX_LISTED) {
      examples.add(DifferenceText.of(shape, found));
    }
    progress.onRepairNeeded(found.row().key());
  }

  private void lookLater(Set<KeyPrefix> keys, Consumer<RowDifference> onDifference) {
    if (!keys.isEmpty()) {
      clock.pause().accept(BETWEEN_LOOKS);
      look(keys, onDifference);
    }
  }

  private void look(Set<KeyPrefix> keys, Consumer<RowDifference> onDifference) {
    List<KeyPrefix> all = List.copyOf(keys);
    for (int from = 0; from < all.size(); from += TableReader.MAX_LOOKS) {
      int to = Math.min(from + TableReader.MAX_LOOKS, all.size());
      sides.look(all.subList(from, to), GRACE_SECONDS).forEach(onDifference);
    }
  }
}

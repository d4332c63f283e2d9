package dev.weir.node.copy.messages;

import static java.util.stream.Gatherers.windowFixed;

import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.RangeProgress;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.read.TableReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Judges the suspects of one range. A difference counts if three looks show it, and neither side
 * changes between them. Not thread-safe.
 */
final class Differences {

  private static final int LOOKS = 3;

  /** Longer than a live write takes to reach Weir. */
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);

  /** This many suspects are judged at once, so that they share the pauses. */
  private static final int MAX_SUSPECTS = 10_000;

  private final SuspectFinder finder;
  private final RowKeys keys;
  private final CopyClock clock;
  private final RangeProgress progress;
  private final Set<RowKey> suspects = new LinkedHashSet<>();
  private final List<String> examples = new ArrayList<>();
  private long differing;
  private long changing;

  Differences(SuspectFinder finder, RowKeys keys, CopyClock clock, RangeProgress progress) {
    this.finder = finder;
    this.keys = keys;
    this.clock = clock;
    this.progress = progress;
  }

  void suspect(List<RowKey> more) {
    more.forEach(key -> suspects.add(key.detached()));
    progress.onRows(0);
    if (suspects.size() >= MAX_SUSPECTS) {
      judge();
    }
  }

  /** Looks at the open suspects. Only a hash of each look is kept, because messages are large. */
  void judge() {
    Map<RowKey, Integer> first = new HashMap<>();
    Set<RowKey> changed = new LinkedHashSet<>();
    for (int round = 1; round <= LOOKS && !suspects.isEmpty(); round++) {
      if (round > 1) {
        clock.pause().accept(BETWEEN_LOOKS);
      }
      for (List<RowKey> some :
          suspects.stream().gather(windowFixed(TableReader.MAX_LOOKS)).toList()) {
        List<Look> looks = finder.look(some, () -> progress.onRows(0));
        for (int i = 0; i < some.size(); i++) {
          RowKey key = some.get(i);
          Look look = looks.get(i);
          if (first.computeIfAbsent(key, _ -> look.hashCode()) != look.hashCode()) {
            changed.add(key);
          }
          if (look.difference().isEmpty()) {
            suspects.remove(key);
          } else if (round == LOOKS) {
            count(look, changed.contains(key));
          }
        }
      }
    }
    suspects.clear();
  }

  private void count(Look look, boolean hasChanged) {
    boolean isUnfit = look.wanted() instanceof Wanted.Unfit;
    if (hasChanged && !isUnfit) {
      changing++;
    } else {
      differing++;
      if (examples.size() < RangeResult.MAX_LISTED) {
        examples.add(keys.describe(look.key()) + ": " + look.difference().orElseThrow());
      }
    }
    if (!isUnfit) {
      progress.onRepairNeeded(look.key().detached().toPrefix());
    }
  }

  RangeResult result(long rows, List<RangeResult.Failure> failures) {
    return new RangeResult(rows, failures, differing, List.copyOf(examples), changing);
  }
}

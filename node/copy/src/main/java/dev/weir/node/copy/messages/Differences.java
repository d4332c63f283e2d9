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
 * Confirms the differences between a source table and the Weir messages copied from it, for one
 * token range. It rereads the keys that a scan found different (suspects), because a write may have
 * been under way. A difference counts if three reads show it, and Weir's message stays the same
 * between them. Not thread-safe.
 *
 * <p>A deletion in Weir is final, and an emptied source looks like many deletions. So deletions
 * wait until the whole range is read. If there are too many, they count as differences and are not
 * repaired without the operator's consent.
 */
final class Differences {

  private static final int LOOKS = 3;

  /** Longer than a live write takes to reach Weir. */
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);

  /** This many suspects are rechecked at once, so that they share the pauses. */
  private static final int MAX_SUSPECTS = 10_000;

  /** One comparison may delete this many of a range's messages, and at most half of them. */
  private static final int MAX_DELETIONS = 10_000;

  private static final String KEPT =
      "; so many messages lack their rows that the table may have been emptied, so it is kept."
          + " To delete it for good, add mass-deletions: true to the file, and plan again";

  /** A key that still differed at the last read. */
  private record Finding(RowKey key, String difference, boolean hasChanged) {}

  private final SuspectFinder finder;
  private final RowKeys keys;
  private final CopyClock clock;
  private final RangeProgress progress;
  private final Set<RowKey> suspects = new LinkedHashSet<>();
  private final List<String> examples = new ArrayList<>();
  private final List<Finding> deletions = new ArrayList<>();
  private long excessDeletions;
  private long differing;
  private long changing;
  private long copiedMessages;
  private long orphanedMessages;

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
      classify();
    }
  }

  void suspectDeleted(SuspectFinder.Orphans orphans) {
    copiedMessages += orphans.among();
    orphanedMessages += orphans.keys().size();
    suspect(orphans.keys());
  }

  /**
   * Rereads the suspects, and counts those that differ at every read. Only a hash of each message
   * is kept between the reads, because messages are large.
   */
  private void classify() {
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
          int hash = look.stored().hashCode();
          if (first.computeIfAbsent(key, _ -> hash) != hash) {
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
    var finding = new Finding(look.key().detached(), look.difference().orElseThrow(), hasChanged);
    switch (look.wanted()) {
      case Wanted.Present _ -> repair(finding);
      case Wanted.Unfit _ -> report(finding.key(), finding.difference());
      case Wanted.Absent _ when deletions.size() < MAX_DELETIONS -> deletions.add(finding);
      case Wanted.Absent _ -> excessDeletions++;
    }
  }

  /** Rechecks the remaining suspects. Call this once both sides of the range are read. */
  void finish(boolean allowsMassDeletions) {
    classify();
    differing += excessDeletions;
    if (!allowsMassDeletions && (excessDeletions > 0 || 2 * orphanedMessages > copiedMessages)) {
      deletions.forEach(finding -> report(finding.key(), finding.difference() + KEPT));
    } else {
      deletions.forEach(this::repair);
    }
  }

  private void repair(Finding finding) {
    if (finding.hasChanged()) {
      changing++;
    } else {
      report(finding.key(), finding.difference());
    }
    progress.onRepairNeeded(finding.key().toPrefix());
  }

  private void report(RowKey key, String difference) {
    differing++;
    if (examples.size() < RangeResult.MAX_LISTED) {
      examples.add(keys.describe(key) + ": " + difference);
    }
  }

  /** Adds the findings to a result. */
  RangeResult addTo(RangeResult result) {
    return result.withFindings(differing, examples, changing);
  }
}

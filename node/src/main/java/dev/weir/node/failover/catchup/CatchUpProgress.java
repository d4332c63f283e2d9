package dev.weir.node.failover.catchup;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The progress of a {@link CatchUp}, which repairs the partitions that were written in another
 * region during an outage. It works through their list in 16 buckets.
 *
 * @param partitions those repaired so far; a whole table counts as one
 * @param left the estimated remaining time; empty until the first bucket is done
 * @param wholeTables the tables that it reads completely in the first bucket, because a write's
 *     partitions were unknown
 * @param waitingFor the error of a read that is being repeated
 * @param needRepair the tables that reads cannot repair, each with the reason
 */
public record CatchUpProgress(
    long partitions,
    int percent,
    Optional<Duration> left,
    List<String> wholeTables,
    Optional<String> waitingFor,
    SortedMap<String, String> needRepair) {

  /** Whether all partitions are repaired, except those of {@link #needRepair}. */
  public boolean hasEnded() {
    return percent == 100;
  }

  /** Such as {@code 25 %, 12,000 partitions, about 18 s left}. */
  public String describe() {
    String counts = String.format(Locale.ROOT, "%d %%, %,d partitions", percent, partitions);
    if (waitingFor.isPresent()) {
      return counts + "; it waits for all replicas: " + waitingFor.get();
    }
    if (!wholeTables.isEmpty()) {
      return counts + "; it reads all of " + String.join(", ", wholeTables);
    }
    if (hasEnded() && !needRepair.isEmpty()) {
      return needRepair.entrySet().stream()
          .map(table -> "%s (%s)".formatted(table.getKey(), table.getValue()))
          .collect(Collectors.joining(", ", "these tables need a repair: ", ""));
    }
    return counts
        + left.filter(_ -> !hasEnded())
            .map(time ->
                ", about %s left"
                    .formatted(
                        time.toMinutes() < 2 ? time.toSeconds() + " s" : time.toMinutes() + " min"))
            .orElse("");
  }
}

package dev.weir.node.operations;

import dev.weir.node.admin.HeldView;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Keeps each partition's largest hold, because a trial's last report must cover its peak. */
public final class LargestHolds {

  private List<HeldView> largest = List.of();
  private long atNanos;

  /** Adds the holds of the last minute, and returns the largest so far. */
  public synchronized List<HeldView> update(List<HeldView> recent, long nowNanos) {
    long passedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - atNanos);
    Set<List<Object>> seen = new HashSet<>();
    atNanos = nowNanos;
    largest =
        Stream.concat(recent.stream(), largest.stream().map(hold -> aged(hold, passedMillis)))
            .sorted(Comparator.comparingLong(HeldView::held).reversed())
            .filter(hold -> seen.add(hold.identity()))
            .limit(HeldView.MAX_LISTED)
            .toList();
    return largest;
  }

  private static HeldView aged(HeldView hold, long millis) {
    return new HeldView(
        hold.region(),
        hold.cql(),
        hold.table(),
        hold.key(),
        hold.writes(),
        hold.measured(),
        hold.agoMillis() + millis,
        0,
        hold.held(),
        hold.refused(),
        hold.spared(),
        hold.meanWaitMicros(),
        hold.callers(),
        hold.shard());
  }
}

package dev.weir.node.failover.decision;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** One replica that answers at once. */
public final class InMemoryJournalTable implements JournalTable {

  private final Map<List<Long>, NavigableMap<JournalEntry, Long>> buckets = new HashMap<>();
  public boolean exists = true;

  @Override
  public CompletionStage<Boolean> exists() {
    return completedFuture(exists);
  }

  @Override
  public CompletionStage<?> add(long holder, long version, JournalEntry entry) {
    return completedFuture(bucket(holder, entry.bucket()).merge(entry, version, Math::max));
  }

  @Override
  public CompletionStage<List<JournalEntry>> read(long holder, int bucket, JournalEntry after) {
    return completedFuture(
        bucket(holder, bucket).tailMap(after, false).keySet().stream().limit(PAGE).toList());
  }

  @Override
  public CompletionStage<?> delete(Claim claim, int bucket) {
    return completedFuture(
        bucket(claim.holder(), bucket).values().removeIf(version -> version <= claim.outage()));
  }

  public int size() {
    return buckets.values().stream().mapToInt(Map::size).sum();
  }

  private NavigableMap<JournalEntry, Long> bucket(long holder, long number) {
    return buckets.computeIfAbsent(List.of(holder, number), _ -> new TreeMap<>());
  }
}

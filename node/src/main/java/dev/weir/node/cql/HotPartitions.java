package dev.weir.node.cql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the reads of the most-read partitions, and their callers. The cache keeps the partitions
 * that were read most often of late; an evicted partition starts again at zero. Thread-safe.
 */
final class HotPartitions {
  private static final int MAX_PARTITIONS = 2_048;
  private static final int MAX_CALLERS = 16;

  private final Cache<PartitionKey, Counts> partitions =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_PARTITIONS).build();

  /** Counts a read, and returns its partition's counts. */
  Counts countRead(PartitionKey key, String caller) {
    Counts counts = partitions.get(key, _ -> new Counts());
    counts.countRead(caller);
    return counts;
  }

  List<CqlReport.Partition> top(int limit) {
    return partitions.asMap().entrySet().stream()
        .map(entry -> entry.getValue().report(entry.getKey()))
        .sorted(Comparator.comparingLong(CqlReport.Partition::reads).reversed())
        .limit(limit)
        .toList();
  }

  /** The counts of one partition. */
  static final class Counts {
    private final Map<String, CallerCount> callers = new HashMap<>(2);
    private long reads;
    private long joined;

    synchronized void countJoined() {
      joined++;
    }

    /** Space-Saving: a new caller replaces the lowest-ranked one and inherits its rank. */
    private synchronized void countRead(String caller) {
      reads++;
      CallerCount count = callers.get(caller);
      if (count == null) {
        count = new CallerCount();
        if (callers.size() == MAX_CALLERS) {
          CallerCount lowest =
              Collections.min(callers.values(), Comparator.comparingLong(each -> each.rank));
          callers.values().remove(lowest);
          count.rank = lowest.rank;
        }
        callers.put(caller, count);
      }
      count.rank++;
      count.reads++;
    }

    private synchronized CqlReport.Partition report(PartitionKey key) {
      return new CqlReport.Partition(
          key.table(),
          key.describe(),
          reads,
          joined,
          callers.entrySet().stream()
              .map(entry -> new CqlReport.Caller(entry.getKey(), entry.getValue().reads))
              .sorted(Comparator.comparingLong(CqlReport.Caller::reads).reversed())
              .toList());
    }
  }

  private static final class CallerCount {
    private long rank;
    private long reads;
  }
}

package dev.weir.node.cql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.weir.node.cql.routing.PartitionKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;

/**
 * Counts the reads of the most-read partitions, and their callers. The cache keeps the partitions
 * that were read most often of late; an evicted partition starts again at zero. Thread-safe.
 */
final class HotPartitions {
  private static final int MAX_PARTITIONS = 2_048;
  private static final int MAX_CALLERS = 16;

  private record Ranked(PartitionKey key, Counts counts, long reads) {}

  private final Cache<PartitionKey, Counts> partitions =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_PARTITIONS).build();

  /** Counts a read, and returns its partition's counts. */
  Counts countRead(PartitionKey key, String caller) {
    Counts counts = partitions.get(key, _ -> new Counts());
    counts.countRead(caller);
    return counts;
  }

  /** Returns the partitions with the most reads since the start. */
  List<CqlReport.Partition> top(int limit) {
    return top(limit, Counts::total, count -> count.total);
  }

  /** Ranks first, because describing all keys costs as much as serving hundreds of reads. */
  private List<CqlReport.Partition> top(
      int limit, ToLongFunction<Counts> reads, ToLongFunction<Count> period) {
    var best = new PriorityQueue<>(Comparator.comparingLong(Ranked::reads));
    for (var each : partitions.asMap().entrySet()) {
      long count = reads.applyAsLong(each.getValue());
      if (count > (best.size() < limit ? 0 : best.element().reads())) {
        best.add(new Ranked(each.getKey(), each.getValue(), count));
      }
      if (best.size() > limit) {
        best.remove();
      }
    }
    return best.stream()
        .map(each -> each.counts().report(each.key(), period))
        .sorted(Comparator.comparingLong(CqlReport.Partition::reads).reversed())
        .toList();
  }

  /** Returns the partitions with the most reads since the previous call, and only those reads. */
  List<CqlReport.Partition> endWindow(int limit) {
    return top(limit, Counts::endWindow, count -> count.window);
  }

  /** The counts of one partition. */
  static final class Counts {
    private final Map<String, CallerCount> callers = new HashMap<>(2);
    private final Count reads = new Count();
    private final Count joined = new Count();

    synchronized void countJoined() {
      joined.total++;
    }

    /** Space-Saving: a new caller replaces the lowest-ranked one and inherits its rank. */
    private synchronized void countRead(String caller) {
      reads.total++;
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
      count.reads.total++;
    }

    private synchronized long total() {
      return reads.total;
    }

    /** Returns the window's reads. */
    private synchronized long endWindow() {
      reads.endWindow();
      joined.endWindow();
      callers.values().forEach(caller -> caller.reads.endWindow());
      return reads.window;
    }

    private synchronized CqlReport.Partition report(
        PartitionKey key, ToLongFunction<Count> period) {
      return new CqlReport.Partition(
          key.table(),
          key.describe(),
          period.applyAsLong(reads),
          period.applyAsLong(joined),
          callers.entrySet().stream()
              .map(each ->
                  new CqlReport.Caller(each.getKey(), period.applyAsLong(each.getValue().reads)))
              .sorted(Comparator.comparingLong(CqlReport.Caller::reads).reversed())
              .toList());
    }
  }

  private static final class CallerCount {
    private final Count reads = new Count();
    private long rank;
  }

  /** A total, and its growth in the window that ended last. */
  private static final class Count {
    private long total;
    private long totalAtWindowEnd;
    private long window;

    void endWindow() {
      window = total - totalAtWindowEnd;
      totalAtWindowEnd = total;
    }
  }
}

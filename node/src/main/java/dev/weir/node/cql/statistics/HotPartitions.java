package dev.weir.node.cql.statistics;

import com.datastax.oss.protocol.internal.response.result.ColumnSpec;
import dev.weir.node.cql.protocol.StatementFrame;
import dev.weir.node.cql.routing.PartitionKey;
import dev.weir.node.cql.routing.Ring;
import dev.weir.node.cql.statements.Statement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts the reads of the most-read partitions, and their callers. An evicted partition starts
 * again at zero. Thread-safe.
 */
public final class HotPartitions {

  private static final int MAX_CALLERS = 16;

  /** Names the counts of a read that no report shows. */
  private static final PartitionKey UNLISTED = new PartitionKey("", "", List.of());

  private record Ranked(Counts counts, long reads) {}

  private final FrequentKeys<Counts> partitions = new FrequentKeys<>();

  private final Ring ring;

  public HotPartitions(Ring ring) {
    this.ring = ring;
  }

  /**
   * Counts a coalescable read, and returns its partition's counts.
   *
   * @param variables the partition key's variables; empty if unknown
   */
  public Counts countRead(
      Statement read,
      List<ColumnSpec> variables,
      List<StatementFrame.Value> values,
      String caller) {
    Counts listed =
        partitions.use(
            PartitionKey.fingerprintOf(read, variables, values),
            () -> new Counts(PartitionKey.of(read, variables, values)));
    Counts counts = listed == null ? new Counts(UNLISTED) : listed;
    counts.countRead(caller);
    return counts;
  }

  /** Returns the partitions with the most reads since the start. */
  public List<CqlReport.Partition> top(int limit) {
    return top(limit, false);
  }

  /** Ranks first, because describing all keys costs as much as serving hundreds of reads. */
  private List<CqlReport.Partition> top(int limit, boolean window) {
    var best = new PriorityQueue<>(Comparator.comparingLong(Ranked::reads));
    for (Counts each : partitions.values()) {
      long count = window ? each.endWindow() : each.total();
      if (count > (best.size() < limit ? 0 : best.element().reads())) {
        best.add(new Ranked(each, count));
      }
      if (best.size() > limit) {
        best.remove();
      }
    }
    // Texts that differ only in hidden values have one name.
    Map<PartitionKey, CqlReport.Partition> named = new HashMap<>();
    for (Ranked each : best) {
      PartitionKey name = each.counts().partition.withoutLiterals(ring);
      named.merge(name, each.counts().report(name, window), HotPartitions::sum);
    }
    return named.values().stream()
        .sorted(Comparator.comparingLong(CqlReport.Partition::reads).reversed())
        .toList();
  }

  /** Returns the partitions with the most reads since the previous call, and only those reads. */
  public List<CqlReport.Partition> endWindow(int limit) {
    return top(limit, true);
  }

  private static CqlReport.Partition sum(CqlReport.Partition one, CqlReport.Partition other) {
    return new CqlReport.Partition(
        one.table(),
        one.key(),
        one.reads() + other.reads(),
        one.joined() + other.joined(),
        one.coalescedByRule() || other.coalescedByRule(),
        busiest(
            Stream.concat(one.callers().stream(), other.callers().stream())
                .collect(
                    Collectors.toMap(CqlReport.Caller::name, CqlReport.Caller::reads, Long::sum))));
  }

  private static List<CqlReport.Caller> busiest(Map<String, Long> reads) {
    return reads.entrySet().stream()
        .map(each -> new CqlReport.Caller(each.getKey(), each.getValue()))
        .sorted(Comparator.comparingLong(CqlReport.Caller::reads).reversed())
        .limit(MAX_CALLERS)
        .toList();
  }

  /** The counts of one partition. */
  public static final class Counts {
    private final BusiestCallers callers = new BusiestCallers(MAX_CALLERS);
    private final Count reads = new Count();
    private final Count joined = new Count();

    private final PartitionKey partition;
    private boolean coalescedByRule;

    private Counts(PartitionKey partition) {
      this.partition = partition;
    }

    public synchronized void countJoined(boolean byRule) {
      coalescedByRule = byRule;
      joined.total++;
    }

    private synchronized void countRead(String caller) {
      reads.total++;
      callers.count(caller, 1);
    }

    private synchronized long total() {
      return reads.total;
    }

    /** Returns the window's reads. */
    private synchronized long endWindow() {
      reads.endWindow();
      joined.endWindow();
      callers.endWindow();
      return reads.window;
    }

    private synchronized CqlReport.Partition report(PartitionKey key, boolean window) {
      return new CqlReport.Partition(
          key.table(),
          key.describe(),
          window ? reads.window : reads.total,
          window ? joined.window : joined.total,
          coalescedByRule,
          busiest(window ? callers.window() : callers.total()));
    }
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

package dev.weir.node.copy.state;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * Caches the partitions (blocks) of {@link JobTable} for one round of a copy's backfill or
 * comparison, so that a poll of the progress reads only a few of them.
 *
 * <p>A block whose ranges were all tried is read once, and added to a sum. Only the backfill
 * changes such a block, by a retry. So a block with a failed range is read again when that retry is
 * due. Thread-safe; methods block.
 */
final class BlockMemory {

  /**
   * Nodes take token ranges from this many blocks, so that their compare-and-sets meet in few
   * partitions.
   */
  static final int WINDOW = 8;

  private record Failing(Totals totals, long dueMillis) {}

  private final Pass pass;
  private final int blocks;
  private final IntFunction<List<Job>> reader;
  private final BitSet tried = new BitSet();
  private final NavigableMap<Integer, Failing> failing = new TreeMap<>();
  private Totals unchanging = Totals.NONE;
  private int lastRefreshed;

  BlockMemory(Pass pass, int blocks, IntFunction<List<Job>> reader) {
    this.pass = pass;
    this.blocks = blocks;
    this.reader = reader;
  }

  /** Reads the blocks up to the end of the window. No node has been beyond it in this round. */
  synchronized Survey survey() {
    Map<Integer, List<Job>> open = new HashMap<>();
    Totals ofOpen = Totals.NONE;
    int withFreeJobs = 0;
    for (int block = tried.nextClearBit(0);
        block < blocks && withFreeJobs < WINDOW;
        block = tried.nextClearBit(block + 1)) {
      List<Job> jobs = reader.apply(block);
      List<Job> untried = jobs.stream().filter(job -> job.result(pass).isEmpty()).toList();
      if (untried.isEmpty()) {
        remember(block, jobs);
      } else {
        open.put(block, jobs);
        ofOpen = ofOpen.plus(Totals.of(jobs, pass));
        withFreeJobs += untried.stream().anyMatch(job -> job.owner().isEmpty()) ? 1 : 0;
      }
    }
    Totals all = failing.values().stream().map(Failing::totals).reduce(unchanging, Totals::plus);
    return new Survey(all.plus(ofOpen), (BitSet) tried.clone(), open);
  }

  /** Returns the due retries that {@code choice} wants, of the first tried block that has any. */
  synchronized List<Job> retries(long nowMillis, UnaryOperator<List<Job>> choice) {
    List<Integer> due =
        failing.entrySet().stream()
            .filter(block -> block.getValue().dueMillis() <= nowMillis)
            .sorted((a, b) -> Long.compare(a.getValue().dueMillis(), b.getValue().dueMillis()))
            .map(Map.Entry::getKey)
            .toList();
    for (int block : due) {
      List<Job> wanted =
          choice.apply(refresh(block).stream().filter(job -> job.isDue(pass, nowMillis)).toList());
      if (!wanted.isEmpty()) {
        return wanted;
      }
    }
    return List.of();
  }

  /** Reads the next of the blocks with a failed range, for a node whose workers do not. */
  synchronized void refreshOne() {
    if (!failing.isEmpty()) {
      lastRefreshed =
          Objects.requireNonNullElse(failing.higherKey(lastRefreshed), failing.firstKey());
      refresh(lastRefreshed);
    }
  }

  synchronized void refreshAll() {
    List.copyOf(failing.keySet()).forEach(this::refresh);
  }

  private List<Job> refresh(int block) {
    List<Job> jobs = reader.apply(block);
    remember(block, jobs);
    return jobs;
  }

  private void remember(int block, List<Job> jobs) {
    Totals totals = Totals.of(jobs, pass);
    tried.set(block);
    if (pass.copies() && totals.rangesDone() < jobs.size()) {
      long due = jobs.stream().mapToLong(job -> job.dueMillis(pass)).min().orElseThrow();
      failing.put(block, new Failing(totals, due));
    } else {
      failing.remove(block);
      unchanging = unchanging.plus(totals);
    }
  }
}

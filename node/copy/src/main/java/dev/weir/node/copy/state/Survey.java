package dev.weir.node.copy.state;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of the progress of the backfill or a comparison: the totals, and the token ranges that
 * nodes may take next.
 */
public final class Survey {

  private final Totals totals;
  private final BitSet tried;
  private final Map<Integer, List<Job>> open;

  Survey(Totals totals, BitSet triedBlocks, Map<Integer, List<Job>> openBlocks) {
    this.totals = totals;
    this.tried = triedBlocks;
    this.open = openBlocks;
  }

  public Totals totals() {
    return totals;
  }

  /** Returns the blocks that have untried ranges, as far as nodes may take from them. */
  public Collection<List<Job>> openBlocks() {
    return open.values();
  }

  /** Whether a node works on its first try of the range. */
  public boolean isBusy(int number) {
    return job(number).filter(job -> job.owner().isPresent()).isPresent();
  }

  /** Whether no node has worked on its first try of the range, from this survey to a later one. */
  public boolean restsUntil(Survey later, int number) {
    return !isBusy(number) && (job(number).isEmpty() || job(number).equals(later.job(number)));
  }

  /** Returns a range's job; empty once the range has been tried. */
  private Optional<Job> job(int number) {
    int block = number / JobTable.BLOCK;
    List<Job> jobs = open.get(block);
    Job job = jobs == null ? Job.untouched(number) : jobs.get(number % JobTable.BLOCK);
    return Optional.of(job).filter(_ -> !tried.get(block) && job.outcome().isEmpty());
  }
}

package dev.weir.node.copy.state;

import com.datastax.oss.driver.api.core.cql.Row;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Holds one row per range and pass, from the moment at which a node first takes it.
 *
 * <p>A partition is a block of {@value #BLOCK} ranges. Nodes take from the first block that has
 * work, so the first empty block ends a walk. A finished block never changes, and is read once.
 */
public final class JobTable {

  static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS copy_ranges (copy uuid, pass int, block int, number int,"
          + " version int, owner uuid, outcome text, PRIMARY KEY ((copy, pass, block), number))";

  static final int BLOCK = 256;

  /** Enough for two passes of the largest plan. */
  private static final int MAX_CACHED_BLOCKS = 32_768;

  private static final String IN_BLOCK = " WHERE copy = ? AND pass = ? AND block = ?";

  private record Block(UUID copy, int pass, int index) {}

  /**
   * The outcome of a walk.
   *
   * @param totals covers all ranges only if {@code wanted} is empty
   */
  public record Survey(Totals totals, List<Job> wanted) {}

  private final StateKeyspace keyspace;
  private final Cache<Block, Totals> finished =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_CACHED_BLOCKS).build();

  public JobTable(StateKeyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Sums all ranges of a pass. */
  public Totals totals(CopyRecord copy, Pass pass) {
    return survey(copy, pass, _ -> List.of()).totals();
  }

  /** Walks the unfinished blocks, until {@code choice} wants some jobs of one. */
  public Survey survey(CopyRecord copy, Pass pass, UnaryOperator<List<Job>> choice) {
    Totals totals = Totals.NONE;
    int ranges = copy.plan().ranges();
    for (int index = 0; index * BLOCK < ranges; index++) {
      Block block = new Block(copy.id(), pass.number(), index);
      Totals known = finished.getIfPresent(block);
      if (known != null) {
        totals = totals.plus(known);
        continue;
      }
      List<Job> jobs = read(block, ranges);
      Totals sums = Totals.of(jobs, pass);
      if (sums.rangesDone() == jobs.size()) {
        finished.put(block, sums);
      }
      totals = totals.plus(sums);
      List<Job> wanted = choice.apply(jobs);
      if (!wanted.isEmpty() || jobs.stream().allMatch(job -> job.version() == 0)) {
        return new Survey(totals, wanted);
      }
    }
    return new Survey(totals, List.of());
  }

  private List<Job> read(Block block, int ranges) {
    int first = block.index() * BLOCK;
    List<Job> jobs =
        IntStream.range(first, Math.min(first + BLOCK, ranges))
            .mapToObj(Job::untouched)
            .collect(Collectors.toCollection(ArrayList::new));
    String cql = "SELECT number, version, owner, outcome FROM copy_ranges" + IN_BLOCK;
    for (Row row : keyspace.run(cql, block.copy(), block.pass(), block.index())) {
      int number = row.getInt("number");
      jobs.set(
          number - first,
          new Job(
              number,
              row.getInt("version"),
              Optional.ofNullable(row.getUuid("owner")),
              StateKeyspace.document(row, "outcome", Job.Outcome.class)));
    }
    return jobs;
  }

  /** Makes {@code owner} the job's owner; empty if the job has changed since it was read. */
  public Optional<Job> take(UUID copy, Pass pass, Job job, UUID owner) {
    Job taken = new Job(job.number(), job.version() + 1, Optional.of(owner), job.outcome());
    return compareAndSet(copy, pass, taken) ? Optional.of(taken) : Optional.empty();
  }

  /** Frees a taken job with this outcome, unless another node has taken it since. */
  public void release(UUID copy, Pass pass, Job job, Optional<Job.Outcome> outcome) {
    compareAndSet(copy, pass, new Job(job.number(), job.version() + 1, Optional.empty(), outcome));
  }

  private boolean compareAndSet(UUID copy, Pass pass, Job next) {
    return keyspace
        .run(
            "UPDATE copy_ranges SET version = ?, owner = ?, outcome = ?"
                + IN_BLOCK
                + " AND number = ? IF version = ?",
            next.version(),
            next.owner().orElse(null),
            next.outcome().map(StateKeyspace::json).orElse(null),
            copy,
            pass.number(),
            next.number() / BLOCK,
            next.number(),
            next.version() == 1 ? null : next.version() - 1)
        .wasApplied();
  }

  /** Deletes the rows of a pass that no longer counts. */
  public void delete(UUID copy, Pass pass) {
    String any = "SELECT number FROM copy_ranges" + IN_BLOCK + " LIMIT 1";
    for (int block = 0; keyspace.run(any, copy, pass.number(), block).one() != null; block++) {
      keyspace.run("DELETE FROM copy_ranges" + IN_BLOCK, copy, pass.number(), block);
    }
  }
}

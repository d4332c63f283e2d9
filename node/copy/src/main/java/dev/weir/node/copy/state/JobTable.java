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
 * Stores which node works on each token range of a copy, and with what result. A range gets one row
 * per {@link Pass} (the backfill or a comparison) when a node first takes it.
 *
 * <p>A partition is a block of {@value #BLOCK} ranges. Nodes take from the first few blocks that
 * have work. {@link BlockMemory} keeps a poll of the progress from reading the others.
 */
public final class JobTable {

  static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS copy_ranges (copy uuid, pass int, block int, number int,"
          + " version int, owner uuid, outcome text, PRIMARY KEY ((copy, pass, block), number))";

  static final int BLOCK = 256;

  /**
   * The number of rounds that stay cached: the backfill's, the comparison's, and earlier ones that
   * a late caller asks for.
   */
  private static final int MAX_ROUNDS = 8;

  private static final String IN_BLOCK = " WHERE copy = ? AND pass = ? AND block = ?";

  private record Round(UUID copy, int pass, int round, boolean hasBegun) {}

  private final StateKeyspace keyspace;
  private final Cache<Round, BlockMemory> rounds =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_ROUNDS).build();

  public JobTable(StateKeyspace keyspace) {
    this.keyspace = keyspace;
  }

  /**
   * Sums the ranges of a pass. Failures that another node has resolved may show a little longer.
   */
  public Totals totals(CopyRecord copy, Pass pass) {
    BlockMemory memory = memory(copy, pass);
    if (pass.stage() == Pass.Stage.SUCCEEDED) {
      memory.refreshAll();
    } else {
      memory.refreshOne();
    }
    return memory.survey().totals();
  }

  public Survey survey(CopyRecord copy, Pass pass) {
    return memory(copy, pass).survey();
  }

  /** Returns some due retries that {@code choice} wants, outside the open blocks of a survey. */
  public List<Job> retries(
      CopyRecord copy, Pass pass, long nowMillis, UnaryOperator<List<Job>> choice) {
    return memory(copy, pass).retries(nowMillis, choice);
  }

  /**
   * Returns the cache of a pass's round. A waiting round has a separate cache, because the ranges
   * to redo are known only once it has begun.
   */
  private BlockMemory memory(CopyRecord copy, Pass pass) {
    UUID id = copy.id();
    int ranges = copy.plan().ranges();
    return rounds.get(
        new Round(id, pass.number(), pass.round(), pass.stage() != Pass.Stage.WAITING),
        _ ->
            new BlockMemory(
                pass, Math.ceilDiv(ranges, BLOCK), block -> read(id, pass, block, ranges)));
  }

  private List<Job> read(UUID copy, Pass pass, int block, int ranges) {
    int first = block * BLOCK;
    List<Job> jobs =
        IntStream.range(first, Math.min(first + BLOCK, ranges))
            .mapToObj(Job::untouched)
            .collect(Collectors.toCollection(ArrayList::new));
    String cql = "SELECT number, version, owner, outcome FROM copy_ranges" + IN_BLOCK;
    for (Row row : keyspace.run(cql, copy, pass.number(), block)) {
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
    for (int block = 0, empty = 0; empty < BlockMemory.WINDOW; block++) {
      if (keyspace.run(any, copy, pass.number(), block).one() == null) {
        empty++;
      } else {
        keyspace.run("DELETE FROM copy_ranges" + IN_BLOCK, copy, pass.number(), block);
      }
    }
    rounds.asMap().keySet().removeIf(it -> it.copy().equals(copy) && it.pass() == pass.number());
  }
}

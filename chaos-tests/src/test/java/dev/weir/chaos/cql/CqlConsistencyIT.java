package dev.weir.chaos.cql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import dev.weir.chaos.checker.CheckerSettings;
import dev.weir.chaos.checker.Checkers;
import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.checker.Verdict;
import dev.weir.chaos.checker.evidence.Observations;
import dev.weir.chaos.checker.history.RecordedHistory;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.node.embedded.DatabaseTuning;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shared reads keep the meaning of their consistency level, although the writers go past Weir.
 * {@code -Dweir.cql.reads} sets the number of reads at each level.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CqlConsistencyIT {

  private static final int READS = Integer.getInteger("weir.cql.reads", 5_000);
  private static final int READS_PER_ATTEMPT = 5_000;
  private static final String JOINED = "weir_cql_reads_joined_total";

  private static final int READERS = 128;
  private static final int CONNECTIONS = 3;

  @TempDir private static Path directory;

  /** Precedes the node's class path. It is empty until the last test plants its bug. */
  @TempDir private static Path patchedClasses;

  private static ReplicatedRegion region;

  /** A read level and the weakest write level that overlaps with it on three replicas. */
  enum Levels {
    ONE(DefaultConsistencyLevel.ONE, DefaultConsistencyLevel.ALL),
    LOCAL_QUORUM(DefaultConsistencyLevel.LOCAL_QUORUM, DefaultConsistencyLevel.LOCAL_QUORUM),
    ALL(DefaultConsistencyLevel.ALL, DefaultConsistencyLevel.ONE);

    private final DefaultConsistencyLevel read;
    private final DefaultConsistencyLevel write;

    Levels(DefaultConsistencyLevel read, DefaultConsistencyLevel write) {
      this.read = read;
      this.write = write;
    }

    /** At ONE, the database itself can show an unfinished write and then hide it again. */
    boolean promises(Invariant invariant) {
      return this != ONE
          || (invariant != Invariant.MONOTONIC_READS && invariant != Invariant.STRONG_ORDER);
    }
  }

  @BeforeAll
  static void start() {
    // Three cold members on two processors can exceed the default timeouts.
    DatabaseTuning patient =
        DatabaseTuning.DEFAULT
            .withYaml("read_request_timeout", "9000ms")
            .withYaml("write_request_timeout", "9000ms");
    ClusterTuning tuning = new ClusterTuning(patient, ClusterTuning.SMALL.nodeJvm());
    region = new ReplicatedRegion(1, tuning.patchedClasses(patchedClasses), directory);
    region.direct().execute(HotPartitionLoad.TABLE);
  }

  @AfterAll
  static void stop() {
    region.close();
  }

  @ParameterizedTest
  @EnumSource
  void sharedReads_showEveryAcknowledgedWrite(Levels levels) {
    Verdict verdict = check(levels, READS);

    assertThat(verdict.violations())
        .filteredOn(violation -> levels.promises(violation.invariant()))
        .isEmpty();
    assertThat(verdict.tally(Invariant.STALE_STRONG).judged()).isEqualTo(READS);
    assertThat(verdict.seen().edits()).as("edits that readers saw").isGreaterThan(READS / 100);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void joiningTheRunningQuery_isDetected() throws Exception {
    JoinRunningQuery.writeTo(patchedClasses);
    region.cluster().faults().killNodes(region.plan());
    region.cluster().startNodes(region.plan());

    // The bug needs a race, so each level gets several attempts. At ONE the race is too rare.
    for (Levels levels : List.of(Levels.LOCAL_QUORUM, Levels.ALL)) {
      await("a missed write at " + levels)
          .atMost(Duration.ofMinutes(2))
          .until(
              () -> check(levels, READS_PER_ATTEMPT).tally(Invariant.STALE_STRONG).violated() > 0);
    }
  }

  private static Verdict check(Levels levels, int reads) {
    long joinedBefore = region.metric(JOINED);
    RecordedHistory history;
    try (CqlSession throughWeir = region.connect(CONNECTIONS)) {
      history =
          HotPartitionLoad.record(
              new HotPartitionLoad.Client(throughWeir, levels.read),
              new HotPartitionLoad.Client(region.direct(), levels.write),
              reads,
              READERS);
    }
    long joined = region.metric(JOINED) - joinedBefore;
    Verdict verdict =
        Checkers.all(history, new Observations(), CheckerSettings.ofOneRegion(Duration.ZERO));
    System.out.printf(
        "%s: %,d reads, %,d joined, %,d writes, %,d stale rows%n",
        levels,
        reads,
        joined,
        history.size() - reads,
        verdict.tally(Invariant.STALE_STRONG).violated());
    assertThat(joined).as("reads that shared a query").isGreaterThan(reads / 2);
    return verdict;
  }
}

package dev.weir.node.copy.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.embedded.TestSessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A backfill near its end, with one range in a thousand failed. It asserts reads, and prints times.
 */
@Tag("copy")
class JobTableScaleIT {

  private static final int UNTRIED = 3_000;
  private static final int CALLS = 60;

  @AutoClose
  private final CqlSession session = TestSessions.atSharedDatabase("job_scale_it").build();

  private final JobTable jobs = new JobTable(new StateKeyspace(session));

  private record Cost(long reads, double millis) {}

  @Test
  void tenTimesTheRanges_costNoMoreReads() {
    session.execute(
        "CREATE KEYSPACE job_scale_it"
            + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    session.execute("USE job_scale_it");
    session.execute(JobTable.SCHEMA);
    List<CopyRecord> copies = List.of(fill(15_000), fill(150_000));

    compare("status", copies, copy -> jobs.totals(copy, copy.proof().history()));
    compare("taking a range", copies, this::take);
    compare("taking a retry", copies, this::retry);
  }

  private void take(CopyRecord copy) {
    Pass pass = copy.proof().history();
    Job free =
        jobs.survey(copy, pass).openBlocks().stream()
            .flatMap(List::stream)
            .filter(job -> job.version() == 0)
            .findFirst()
            .orElseThrow();
    assertThat(jobs.take(copy.id(), pass, free, copy.id())).isPresent();
  }

  private void retry(CopyRecord copy) {
    Pass pass = copy.proof().history();
    Job due = jobs.retries(copy, pass, Long.MAX_VALUE - 1, all -> all).getFirst();
    assertThat(jobs.take(copy.id(), pass, due, copy.id())).isPresent();
  }

  private void compare(String name, List<CopyRecord> copies, Consumer<CopyRecord> call) {
    List<Cost> small = new ArrayList<>();
    List<Cost> large = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      small.add(cost(copies.getFirst(), call));
      large.add(cost(copies.getLast(), call));
    }
    Cost ofSmall = median(small);
    Cost ofLarge = median(large);
    System.out.printf("%s: 15,000 ranges %s, 150,000 ranges %s%n", name, ofSmall, ofLarge);
    assertThat(ofLarge.reads()).as(name).isBetween(1L, 2 * ofSmall.reads());
  }

  private Cost cost(CopyRecord copy, Consumer<CopyRecord> call) {
    long reads = reads();
    long began = System.nanoTime();
    call.accept(copy);
    long nanos = System.nanoTime() - began;
    return new Cost(reads() - reads, nanos / 10_000 / 100.0);
  }

  private static Cost median(List<Cost> costs) {
    return new Cost(
        costs.stream().map(Cost::reads).sorted().toList().get(CALLS / 2),
        costs.stream().map(Cost::millis).sorted().toList().get(CALLS / 2));
  }

  private long reads() {
    String cql =
        "SELECT count FROM system_views.local_read_latency"
            + " WHERE keyspace_name = 'job_scale_it' AND table_name = 'copy_ranges'";
    return session.execute(cql).all().getFirst().getLong(0);
  }

  private CopyRecord fill(int ranges) {
    var plan = new Plan("{}", List.of(new Plan.Table("k.t", ranges, 0)), Plan.REVISION);
    CopyRecord copy =
        CopyRecord.planned(UUID.randomUUID(), plan, 0).withProof(it -> it.begun(1, 0));
    PreparedStatement insert =
        session.prepare(
            "INSERT INTO copy_ranges (copy, pass, block, number, version, outcome)"
                + " VALUES (?, 1, ?, ?, 2, ?)");
    int tried = ranges - UNTRIED;
    for (int first = 0; first < tried; first += JobTable.BLOCK) {
      var batch = BatchStatement.builder(BatchType.UNLOGGED);
      for (int number = first; number < Math.min(first + JobTable.BLOCK, tried); number++) {
        batch.addStatement(
            insert.bind(copy.id(), number / JobTable.BLOCK, number, outcome(number)));
      }
      session.execute(batch.build());
    }
    Totals totals = jobs.totals(copy, copy.proof().history());
    assertThat(totals.rangesTried()).isEqualTo(tried);
    assertThat(totals.rangesFailed()).isEqualTo(tried / 1_000);
    return copy;
  }

  private static String outcome(int number) {
    var failure =
        new RangeResult.Failure(new TokenRange(0, 1), RangeResult.Side.SOURCE, true, "timeout");
    List<RangeResult.Failure> failures =
        Optional.of(failure).filter(_ -> number % 1_000 == 0).stream().toList();
    return StateKeyspace.json(
        new Job.Outcome(1, 1, 0, new RangeResult(1, failures, 0, List.of(), 0)));
  }
}

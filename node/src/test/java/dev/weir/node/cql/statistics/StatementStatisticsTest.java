package dev.weir.node.cql.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.statements.CqlRequest;
import dev.weir.node.cql.statements.Fingerprint;
import dev.weir.node.cql.statements.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StatementStatisticsTest {

  private static final Frame DONE =
      MessageCodec.encode(4, com.datastax.oss.protocol.internal.response.result.Void.INSTANCE);

  private long nanos;
  private final StatementStatistics statistics = new StatementStatistics(() -> nanos);

  private Frame answer = DONE;

  private void query(String column, long tookNanos) {
    Fingerprint fingerprint = Statement.of("SELECT " + column + " FROM t", "ks").fingerprint();
    statistics.countQuery(
        CqlRequest.other(DONE, RequestKind.READ, fingerprint, "", null),
        Optional.of(answer),
        tookNanos);
  }

  @Test
  void floodOfStatements_isSummedUp_andLeavesTheSlowOneOnTop() {
    query("slow", 1_000);
    for (int i = 0; i < 10_000; i++) {
      query("c" + i, 1);
    }

    List<StatementCounts> all = statistics.report(Integer.MAX_VALUE).statements();

    assertThat(all).hasSizeLessThan(StatementStatistics.MAX_STATEMENTS + 3);
    assertThat(all.getFirst().text()).isEqualTo("SELECT slow FROM ks.t");
    assertThat(statistics.report(1).statements())
        .extracting(StatementCounts::queries)
        .containsExactly(1L, 10_000L);
  }

  @Test
  void refusedStatement_keepsTheTextThatTheDatabaseHasAccepted() {
    for (int slice = 0; slice < 5; slice++) {
      query("v", 1);
      answer = ErrorFrames.invalid(DONE, "blocked");
      nanos += TimeUnit.SECONDS.toNanos(5);
      statistics.tick();
    }

    assertThat(statistics.report(1).statements().getFirst().text()).isEqualTo("SELECT v FROM ks.t");
  }

  @Test
  void statement_leavesTheWindowAfterFifteenSeconds() {
    query("v", 1);
    for (int second = 1; second <= 15; second++) {
      assertThat(statistics.report(1).statements()).hasSize(1);
      nanos = TimeUnit.SECONDS.toNanos(second);
      statistics.tick();
    }

    assertThat(statistics.report(1))
        .isEqualTo(new StatementReport(Duration.ofSeconds(10), List.of()));
  }
}

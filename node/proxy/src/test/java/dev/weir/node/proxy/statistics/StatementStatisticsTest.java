package dev.weir.node.proxy.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.protocol.internal.response.Error;
import com.datastax.oss.protocol.internal.response.error.ReadTimeout;
import dev.weir.node.proxy.protocol.ErrorFrames;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.protocol.MessageCodec;
import dev.weir.node.proxy.protocol.RequestKind;
import dev.weir.node.proxy.request.CqlRequest;
import dev.weir.node.proxy.statements.Statement;
import dev.weir.node.proxy.upstream.OwnRequest;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementStatisticsTest {

  private static final Frame DONE =
      MessageCodec.encode(4, com.datastax.oss.protocol.internal.response.result.Void.INSTANCE);

  private long nanos;
  private final StatementStatistics statistics =
      new StatementStatistics(
          List::of,
          _ -> "",
          new CallMetrics(new SimpleMeterRegistry()),
          () -> nanos,
          () -> Instant.ofEpochSecond(1, nanos));

  private Frame answer = DONE;

  private static CqlRequest request(String text) {
    var request = OwnRequest.of(DONE, RequestKind.READ, "ks", Optional.empty());
    request.describe(Statement.of(text, "ks"));
    return request;
  }

  private void query(String column, long tookNanos) {
    statistics.countQuery(request("SELECT " + column + " FROM t"), Optional.of(answer), tookNanos);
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

  @Test
  void totals_keepARareCostlyStatement_throughAFlood() {
    for (int slice = 0; slice < 20; slice++) {
      if (slice < 2) {
        query("nightly", 1_000_000);
      }
      for (int i = 0; i < 500; i++) {
        query("c" + slice + "_" + i, 1);
      }
      nanos += TimeUnit.SECONDS.toNanos(5);
      statistics.tick();
      assertThat(statistics.totals(0).statements().getFirst().queries())
          .isEqualTo(500 * (slice + 1) + Math.min(2, slice + 1));
    }

    List<StatementCounts> all = statistics.totals(Integer.MAX_VALUE).statements();
    assertThat(all).hasSizeLessThan(3 * StatementStatistics.MAX_STATEMENTS);
    assertThat(all.getFirst().text()).isEqualTo("SELECT nightly FROM ks.t");
    assertThat(all.getFirst().usage()).isEqualTo(new StatementUsage(1_000, 6_000, 0, 0, 0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT * FROM t WHERE v = 7 ALLOW FILTERING | SELECT * FROM ks.t WHERE v = ? ALLOW FILTERING
          SELECT * FROM t WHERE v = 'it's secret' | SELECT * FROM ks.t WHERE v = ?…
          INSERT INTO t (k, v) VALUES (1, 'dogs', secret') | INSERT INTO ks.t (k, v) VALUES (?…
          /* it's */ DELETE FROM t | …
          """)
  void statementThatTimesOutInTheNode_hasAnExcerpt(String text, String shown) {
    var request = request(text);
    Frame timeout = MessageCodec.encode(4, new ReadTimeout("Weir: late", 1, 0, 1, false));

    statistics.countQuery(request, Optional.of(timeout), 1);
    assertThat(statistics.report(1).statements().getFirst().text()).isEqualTo(shown);
    statistics.countQuery(request, Optional.of(DONE), 1);
    assertThat(statistics.report(1).statements().getFirst().text()).doesNotContain("…");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0x2200 | SELECT nope FROM "Odd" WHERE k = 'secret' | SELECT nope FROM ks."Odd" WHERE k = ?
          0x2000 | SELECT v FROM "Odd" WHERE k = secret | SELECT ks."Odd"…
          """)
  void rejectedStatement_showsWhatCannotBeAValue(int code, String text, String shown) {
    Frame error = MessageCodec.encode(4, new Error(code, "no"));

    statistics.countQuery(request(text), Optional.of(error), 1);

    StatementCounts counts = statistics.report(1).statements().getFirst();
    assertThat(counts.text()).isEqualTo(shown);
    assertThat(counts.tables()).containsExactly("ks.Odd");
  }
}

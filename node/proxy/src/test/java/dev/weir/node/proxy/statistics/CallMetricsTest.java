package dev.weir.node.proxy.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.proxy.protocol.ErrorFrames;
import dev.weir.node.proxy.protocol.ForwardFrames;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.protocol.MessageCodec;
import dev.weir.node.proxy.protocol.RequestKind;
import dev.weir.node.proxy.request.Source;
import dev.weir.node.proxy.rules.MatchedRules;
import dev.weir.node.proxy.statements.Statement;
import dev.weir.node.proxy.upstream.OwnRequest;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CallMetricsTest {
  private static final Frame DONE =
      MessageCodec.encode(4, com.datastax.oss.protocol.internal.response.result.Void.INSTANCE);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private long nanos;
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final StatementStatistics statistics =
      new StatementStatistics(
          List::of, _ -> "", new CallMetrics(registry), () -> nanos, () -> Instant.EPOCH);

  private void call(String login, String text, Frame answer) {
    var request = OwnRequest.of(DONE, RequestKind.READ, "ks", Optional.empty());
    request.readAs(DONE, new ForwardFrames.Caller(1, "host", login, false, false), "ks");
    request.describe(Statement.of(text, "ks"));
    statistics.countCall(
        request,
        new StatementStatistics.Outcome(
            answer, 250_000_000, Source.OWN_QUERY, "", MatchedRules.NONE));
  }

  private void read(String name) {
    call(name, "SELECT * FROM " + name, DONE);
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
    statistics.tick();
  }

  private Map<String, Double> values(Metric metric) {
    Map<String, Double> values = new TreeMap<>();
    for (var counter : registry.find(metric.name()).counters()) {
      values.put(counter.getId().getTags().getFirst().getValue(), counter.count());
    }
    return values;
  }

  @Test
  void floodOfStatements_losesNoCall_inAnySlice() {
    for (int i = 0; i < 20_000; i++) {
      call(i % 4 == 0 ? "rare" : "", "SELECT c%d FROM t".formatted(i), DONE);
      pass(Duration.ofNanos(700_000));
    }
    pass(SECOND);

    assertThat(values(CallMetrics.TABLE_REQUESTS))
        .isEqualTo(Map.of("ks.t", 20_000.0, "(other)", 0.0));
    assertThat(values(CallMetrics.LOGIN_SECONDS))
        .isEqualTo(Map.of("rare", 1_250.0, "(none)", 3_750.0, "(other)", 0.0));
  }

  @Test
  void errors_countForAKnownTable_andARulesRefusalIsNone() {
    read("t");
    pass(SECOND);
    call("t", "SELECT wrong FROM t", ErrorFrames.invalid(DONE, "no such column"));
    call("t", "SELECT * FROM wrong", ErrorFrames.invalid(DONE, "no such table"));
    call("t", "DELETE FROM t WHERE k = 1", ErrorFrames.blocked(DONE, "rule"));
    pass(SECOND);

    assertThat(values(CallMetrics.TABLE_REQUESTS)).isEqualTo(Map.of("ks.t", 3.0, "(other)", 1.0));
    assertThat(values(CallMetrics.TABLE_ERRORS)).isEqualTo(Map.of("ks.t", 1.0, "(other)", 1.0));
    assertThat(values(CallMetrics.TABLE_WRITTEN)).containsEntry("ks.t", 0.0);
  }

  @Test
  void namesBeyondTheLimit_countAsOther_untilIdleOnesExpire() {
    for (int i = 0; i < CallSeries.MAX_NAMES + 5; i++) {
      read("t" + i);
      pass(SECOND);
    }
    assertThat(values(CallMetrics.TABLE_REQUESTS))
        .hasSize(CallSeries.MAX_NAMES + 1)
        .containsEntry("(other)", 5.0);
    assertThat(values(CallMetrics.LOGIN_REQUESTS))
        .hasSize(CallSeries.MAX_NAMES + 1)
        .containsEntry("(other)", 5.0);

    pass(HOUR);
    read("t0");
    pass(HOUR);
    read("t1");
    read("fresh");
    pass(HOUR);
    pass(HOUR);

    assertThat(values(CallMetrics.TABLE_REQUESTS))
        .as("a name continues its count, and stays while there is room")
        .isEqualTo(Map.of("ks.t0", 2.0, "ks.t1", 2.0, "ks.fresh", 1.0, "(other)", 5.0));
    assertThat(values(CallMetrics.LOGIN_REQUESTS)).containsOnlyKeys("t0", "t1", "fresh", "(other)");
  }
}

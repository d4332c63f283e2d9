package dev.weir.chaos.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Uses a clock that requests advance, so the results are independent of the machine. */
class LoadGeneratorTest {

  private static final long MILLI = 1_000_000;
  private static final CpuTime.Meter NO_PROCESSES =
      new CpuTime.Meter(Long.MAX_VALUE, Long.MAX_VALUE);

  private final AtomicLong now = new AtomicLong();

  private CompletableFuture<String> takes(long millis) {
    now.addAndGet(millis * MILLI);
    return CompletableFuture.completedFuture("done");
  }

  @Test
  void closedLoad_asksAgainWhenAnswered() {
    RoundResult result = new ClosedLoopLoad(1).run(_ -> takes(10), Duration.ofSeconds(1), now::get);
    assertThat(result.answers()).isEqualTo(100);
    assertThat(result.perSecond()).isEqualTo(100);
    assertThat(result.latencies().millis(99)).isBetween(9.99, 10.01);
  }

  @Test
  void openLoad_countsAStallForEveryDelayedRequest() {
    RoundResult result =
        new OpenLoopLoad(1_000)
            .run(number -> takes(number == 0 ? 100 : 0), Duration.ofMillis(100), now::get);
    assertThat(result.answers()).isEqualTo(100);
    assertThat(result.latencies().millis(50)).isBetween(49.0, 52.0);
    assertThat(result.latencies().millis(100)).isBetween(99.9, 100.1);
  }

  @Test
  void openLoad_spreadsRequestsEvenly() {
    OpenLoopLoad load = new OpenLoopLoad(2_000);
    assertThat(load.dueNanos(3)).isEqualTo(1_500_000);
    assertThat(load.dueBy(1_499_999)).isEqualTo(3);
    assertThat(load.dueBy(1_500_000)).isEqualTo(4);
  }

  @Test
  void openLoad_aboveCapacity_isNotReached() {
    RoundResult carried =
        new OpenLoopLoad(10).run(_ -> takes(100), Duration.ofSeconds(1), now::get);
    RoundResult tooMuch =
        new OpenLoopLoad(10).run(_ -> takes(200), Duration.ofSeconds(1), now::get);
    assertThat(carried.isReached()).isTrue();
    assertThat(tooMuch.isReached()).isFalse();
    assertThat(tooMuch.perSecond()).isEqualTo(5);
  }

  @Test
  void rounds_refuseAFigureAfterAnError() {
    AlternatingRounds rounds =
        new AlternatingRounds(
            new RoundPlan(1, Duration.ofMillis(10), 0), NO_PROCESSES, now::get, _ -> {});
    Contender broken =
        new Contender(
            "rival",
            number -> {
              now.addAndGet(MILLI);
              return number == 3
                  ? CompletableFuture.failedFuture(new IllegalStateException("broken"))
                  : CompletableFuture.completedFuture(1);
            });
    assertThatThrownBy(() -> rounds.run("load", new ClosedLoopLoad(1), List.of(broken)))
        .isInstanceOf(InvalidMeasurementException.class)
        .hasMessageContaining("1 of 10 requests of rival failed")
        .hasMessageContaining("broken");
  }

  @Test
  void warmUp_toleratesAndReportsAColdServer() {
    AlternatingRounds rounds =
        new AlternatingRounds(
            new RoundPlan(1, Duration.ofMillis(10), 4), NO_PROCESSES, now::get, _ -> {});
    long warm = 15 * MILLI;
    Contender cold =
        new Contender(
            "cold",
            _ -> {
              CompletableFuture<String> answer = takes(1);
              return now.get() < warm
                  ? CompletableFuture.failedFuture(new IllegalStateException("not yet"))
                  : answer;
            });
    assertThat(rounds.run("load", new ClosedLoopLoad(1), List.of(cold)).get("cold"))
        .singleElement()
        .satisfies(result -> assertThat(result.errors()).isZero());
    assertThat(rounds.warnings())
        .first()
        .asString()
        .contains("during the warm-up", "of cold failed", "not yet");
  }

  @Test
  void rounds_alternate() {
    StringBuilder order = new StringBuilder();
    AlternatingRounds rounds =
        new AlternatingRounds(
            new RoundPlan(2, Duration.ofMillis(1), 0), NO_PROCESSES, now::get, _ -> {});
    Map<String, List<RoundResult>> results =
        rounds.run("load", new ClosedLoopLoad(1), List.of(side("a", order), side("b", order)));
    assertThat(order).hasToString("abab");
    assertThat(results).containsOnlyKeys("a", "b");
    assertThat(results.get("a")).hasSize(2);
  }

  private Contender side(String name, StringBuilder order) {
    return new Contender(
        name,
        _ -> {
          order.append(name);
          return takes(1);
        });
  }

  @Test
  void warmUp_endsWhenNothingGetsCheaper() {
    assertThat(AlternatingRounds.isStable(List.of(10.0))).isFalse();
    assertThat(AlternatingRounds.isStable(List.of(10.0, 12.0))).isFalse();
    assertThat(AlternatingRounds.isStable(List.of(10.0, 12.0, 8.0))).isFalse();
    assertThat(AlternatingRounds.isStable(List.of(10.0, 8.0, 7.9))).isFalse();
    assertThat(AlternatingRounds.isStable(List.of(10.0, 8.0, 7.9, 7.8))).isTrue();
  }

  @Test
  void cpu_isCountedByProcess() {
    CpuTime used = new CpuTime(50, 40, 30).since(new CpuTime(20, 20, 20));
    assertThat(used).isEqualTo(new CpuTime(30, 20, 10));
    assertThat(used.total()).isEqualTo(60);
    assertThat(CpuTime.nanos(Long.MAX_VALUE)).isZero();
    assertThat(CpuTime.nanos(ProcessHandle.current().pid())).isPositive();
  }

  @Test
  void cpuOfSeveralNodes_isAddedUp() {
    long self = ProcessHandle.current().pid();
    CpuTime used = new CpuTime.Meter(List.of(self, self), Long.MAX_VALUE).read();
    assertThat(used.nodeNanos()).isGreaterThanOrEqualTo(2 * used.clientNanos());
    assertThat(new CpuTime.Meter(List.of(), Long.MAX_VALUE).read().nodeNanos()).isZero();
  }

  @Test
  void jitTime_isCountedWhereAvailable() {
    assertThat(JitActivity.nanos(Long.MAX_VALUE)).isZero();
    if (Files.exists(Path.of("/proc/self/task"))) {
      assertThat(JitActivity.nanos(ProcessHandle.current().pid())).isPositive();
    }
  }

  @Test
  void latencies_keepThreeDigits() {
    LatencyHistogram latencies = new LatencyHistogram();
    for (int i = 1; i <= 1_000; i++) {
      latencies.record(i * MILLI);
    }
    latencies.record(-1);
    latencies.record(Duration.ofHours(1).toNanos());
    assertThat(latencies.millis(50)).isBetween(499.0, 501.0);
    assertThat(latencies.millis(99)).isBetween(989.0, 992.0);
    assertThat(latencies.millis(100)).isBetween(120_000.0, 120_200.0);
  }
}

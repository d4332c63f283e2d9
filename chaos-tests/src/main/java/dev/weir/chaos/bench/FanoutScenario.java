package dev.weir.chaos.bench;

import dev.weir.chaos.bench.fanout.ServerUnderTest;
import dev.weir.chaos.bench.fanout.ServerUnderTest.Measurement;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.node.cli.CommandContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Compares the CPU time that a node and other servers need to send one page to many connections.
 */
final class FanoutScenario implements BenchScenario {

  private static final int ROUNDS = 5;
  private static final int WARM_UP = 6;
  private static final Duration WINDOW = Duration.ofSeconds(3);

  /** The maximum ratio of Weir's CPU time to a contender's. */
  private record Goal(String id, double most) {}

  private static final Map<String, Goal> GOALS =
      Map.of(
          "netty echo", new Goal("P4", 1.5),
          "grpc-java", new Goal("P5", 0.15),
          "redis", new Goal("P6", 1.0));

  @Override
  public int run(CommandContext context, BenchOptions options) throws IOException {
    List<String> warnings = new ArrayList<>();
    List<ServerUnderTest> contenders = new ArrayList<>();
    try {
      ServerUnderTest weir = ServerUnderTest.weir();
      contenders.add(weir);
      contenders.add(weir.withDistinctChannels());
      contenders.add(ServerUnderTest.echo());
      contenders.add(ServerUnderTest.grpc());
      ServerUnderTest.redis()
          .ifPresentOrElse(
              contenders::add, () -> warnings.add("P6 is skipped: redis-server is not installed"));
      Map<String, List<Measurement>> measurements =
          measure(contenders, options.rounds().orElse(ROUNDS), context);
      return new BenchReport("fanout", ratios(measurements), List.of(table(measurements)), warnings)
          .print(context.output());
    } finally {
      contenders.forEach(ServerUnderTest::close);
    }
  }

  private static Map<String, List<Measurement>> measure(
      List<ServerUnderTest> contenders, int rounds, CommandContext context) {
    Consumer<String> progress = BenchScenario.progress(context);
    progress.accept("warming up");
    for (ServerUnderTest contender : contenders) {
      contender.measure(WINDOW.multipliedBy(WARM_UP), context.ticker());
    }
    Map<String, List<Measurement>> measurements = new LinkedHashMap<>();
    for (int round = 1; round <= rounds; round++) {
      List<String> words = new ArrayList<>();
      for (ServerUnderTest contender : contenders) {
        Measurement measurement = contender.measure(WINDOW, context.ticker());
        measurements.computeIfAbsent(contender.name(), _ -> new ArrayList<>()).add(measurement);
        words.add("%s %.1f µs".formatted(contender.name(), measurement.cpuMicros()));
      }
      progress.accept("round %d: %s".formatted(round, String.join(", ", words)));
    }
    return measurements;
  }

  private static List<MeasuredRatio> ratios(Map<String, List<Measurement>> measurements) {
    List<MeasuredRatio> ratios = new ArrayList<>();
    measurements.forEach((rival, theirs) -> {
      Goal goal = GOALS.get(rival);
      if (goal != null) {
        ratios.add(
            MeasuredRatio.of(
                goal.id,
                "server CPU per answer, weir ÷ " + rival,
                cpuMicros(measurements.getOrDefault(SideBySideSetup.WEIR, List.of())),
                cpuMicros(theirs),
                Threshold.atMost(goal.most)));
      }
    });
    return ratios;
  }

  private static List<Double> cpuMicros(List<Measurement> measurements) {
    return measurements.stream().map(Measurement::cpuMicros).toList();
  }

  private static ResultTable table(Map<String, List<Measurement>> measurements) {
    List<List<Object>> rows = new ArrayList<>();
    measurements.forEach((side, some) ->
        rows.add(
            List.of(
                side,
                MeasuredRatio.median(some.stream().map(Measurement::perSecond).toList()),
                MeasuredRatio.median(cpuMicros(some)))));
    return new ResultTable("sides", List.of("side", "per_second", "server_cpu_micros"), rows);
  }
}

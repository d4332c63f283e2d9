package dev.weir.chaos.bench;

import dev.weir.chaos.bench.fanout.Rival;
import dev.weir.chaos.bench.fanout.Rival.Figure;
import dev.weir.chaos.bench.report.Figures;
import dev.weir.chaos.bench.report.Ratio;
import dev.weir.chaos.bench.report.Report;
import dev.weir.chaos.bench.report.Target;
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
  public String name() {
    return "fanout";
  }

  @Override
  public String meaning() {
    return "8 KiB to 50 connections that ask 16 times at once: a node, Netty alone, grpc-java,"
        + " Redis";
  }

  @Override
  public int run(CommandContext shell, Settings settings) throws IOException {
    List<String> warnings = new ArrayList<>();
    List<Rival> rivals = new ArrayList<>();
    try {
      Rival weir = Rival.weir();
      rivals.add(weir);
      rivals.add(weir.apart());
      rivals.add(Rival.echo());
      rivals.add(Rival.grpc());
      Rival.redis()
          .ifPresentOrElse(rivals::add, () -> warnings.add("no redis-server here, so no P6"));
      Map<String, List<Figure>> figures = measure(rivals, settings.rounds().orElse(ROUNDS), shell);
      return new Report(name(), ratios(figures), List.of(table(figures)), warnings)
          .tell(shell.output());
    } finally {
      rivals.forEach(Rival::close);
    }
  }

  private static Map<String, List<Figure>> measure(
      List<Rival> rivals, int rounds, CommandContext shell) {
    Consumer<String> progress = BenchScenario.progress(shell);
    progress.accept("warming up");
    for (Rival rival : rivals) {
      rival.measure(WINDOW.multipliedBy(WARM_UP), shell.ticker());
    }
    Map<String, List<Figure>> figures = new LinkedHashMap<>();
    for (int round = 1; round <= rounds; round++) {
      List<String> words = new ArrayList<>();
      for (Rival rival : rivals) {
        Figure figure = rival.measure(WINDOW, shell.ticker());
        figures.computeIfAbsent(rival.name(), _ -> new ArrayList<>()).add(figure);
        words.add("%s %.1f µs".formatted(rival.name(), figure.cpuMicros()));
      }
      progress.accept("round %d: %s".formatted(round, String.join(", ", words)));
    }
    return figures;
  }

  private static List<Ratio> ratios(Map<String, List<Figure>> figures) {
    List<Ratio> ratios = new ArrayList<>();
    figures.forEach((rival, theirs) -> {
      Goal goal = GOALS.get(rival);
      if (goal != null) {
        ratios.add(
            Ratio.of(
                goal.id,
                "the server's processor time of an answer, weir ÷ " + rival,
                cpuMicros(figures.getOrDefault(Pair.WEIR, List.of())),
                cpuMicros(theirs),
                Target.atMost(goal.most)));
      }
    });
    return ratios;
  }

  private static List<Double> cpuMicros(List<Figure> figures) {
    return figures.stream().map(Figure::cpuMicros).toList();
  }

  private static Figures table(Map<String, List<Figure>> figures) {
    List<List<Object>> rows = new ArrayList<>();
    figures.forEach((side, some) ->
        rows.add(
            List.of(
                side,
                Ratio.median(some.stream().map(Figure::perSecond).toList()),
                Ratio.median(cpuMicros(some)))));
    return new Figures("sides", List.of("side", "per_second", "server_cpu_micros"), rows);
  }
}

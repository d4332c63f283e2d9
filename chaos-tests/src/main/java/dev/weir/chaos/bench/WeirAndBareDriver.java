package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.RequestSender;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.Threshold;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/** The two contenders of every side-by-side scenario. */
final class WeirAndBareDriver {

  static final String WEIR = "weir";
  static final String BARE = "bare driver";

  private WeirAndBareDriver() {}

  static List<Contender> of(RequestSender weir, RequestSender bare) {
    return List.of(new Contender(BARE, bare), new Contender(WEIR, weir));
  }

  /** Divides Weir's result by the bare driver's, round by round. */
  static MeasuredRatio ratio(
      String id,
      String description,
      Map<String, List<RoundResult>> results,
      ToDoubleFunction<RoundResult> figure,
      Threshold target) {
    return MeasuredRatio.of(
        id,
        description + ", weir ÷ bare driver",
        MedianTable.each(Objects.requireNonNull(results.get(WEIR)), figure),
        MedianTable.each(Objects.requireNonNull(results.get(BARE)), figure),
        target);
  }
}

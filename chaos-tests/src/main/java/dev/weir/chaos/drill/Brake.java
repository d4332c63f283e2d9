package dev.weir.chaos.drill;

import dev.weir.chaos.drill.spec.StopConditions;
import dev.weir.chaos.history.Stretch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Decides whether to abort a drill, on request or because a stop condition holds. */
final class Brake {

  /** Rates and percentiles of fewer requests are ignored. */
  static final int LEAST = 20;

  private static final double PERCENT = 100;

  private final StopConditions conditions;
  private final Path stopFile;
  private final AtomicReference<Optional<String>> said = new AtomicReference<>(Optional.empty());

  /**
   * Creates the monitor.
   *
   * @param stopFile the drill stops when this file exists
   */
  Brake(StopConditions conditions, Path stopFile) {
    this.conditions = conditions;
    this.stopFile = stopFile;
  }

  /** May be called from any thread. The first reason wins. */
  void pull(String why) {
    said.compareAndSet(Optional.empty(), Optional.of(why));
  }

  void look() throws Aborted {
    if (Files.exists(stopFile)) {
      pull("weir drill stop");
    }
    Optional<String> why = said.get();
    if (why.isPresent()) {
      throw new Aborted(why.get());
    }
  }

  /**
   * Describes the first stop condition that holds; empty if none does.
   *
   * @param harmed the affected region's requests in the stop window
   * @param others each other region's requests, by region name
   */
  static Optional<String> tooMuch(
      StopConditions conditions, Stretch harmed, Map<String, Stretch> others) {
    if (errors(harmed) > conditions.errorPercent()) {
      return Optional.of(
          "stop.error-rate: %.1f %% of the harmed region's requests failed, stop is above %s %%"
              .formatted(errors(harmed), conditions.errorPercent()));
    }
    for (Map.Entry<String, Stretch> other : others.entrySet()) {
      Stretch stretch = other.getValue();
      if (errors(stretch) > conditions.survivorErrorPercent()) {
        return Optional.of(
            "stop.survivor-error-rate: %.1f %% of the requests in %s failed, stop is above %s %%"
                .formatted(errors(stretch), other.getKey(), conditions.survivorErrorPercent()));
      }
      double most = conditions.survivorP99().toMillis();
      if (stretch.operations() >= LEAST && stretch.p99Millis() > most) {
        return Optional.of(
            "stop.survivor-p99: %.0f ms in %s, stop is above %.0f ms"
                .formatted(stretch.p99Millis(), other.getKey(), most));
      }
    }
    return Optional.empty();
  }

  StopConditions conditions() {
    return conditions;
  }

  private static double errors(Stretch stretch) {
    return stretch.operations() < LEAST ? 0 : PERCENT * stretch.failed() / stretch.operations();
  }

  boolean isPulled() {
    try {
      look();
      return false;
    } catch (Aborted _) {
      return true;
    }
  }
}

package dev.weir.chaos.bench;

import dev.weir.chaos.checker.CheckerSettings;
import dev.weir.chaos.checker.Checkers;
import dev.weir.chaos.checker.Verdict;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.history.RecordedHistory;
import dev.weir.chaos.workload.RegionalClient;
import dev.weir.chaos.workload.SessionLoad;
import dev.weir.chaos.workload.SessionLoadConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Explanation.Role;
import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;

/**
 * Records and checks 2,000 sessions that switch between three nodes and an isolated node that owns
 * all ranges too.
 */
final class SessionGuaranteesTrial {

  private static final int SESSIONS = 2_000;
  private static final int CHANNELS = 8;
  private static final long FIRST_CHANNEL = 1_000_000;
  private static final long SEED = 1;

  /** Exceeds any read's duration, so every read must see writes acknowledged this long before. */
  private static final Duration OLDEST_FLIGHT = Duration.ofSeconds(30);

  /**
   * The result of the check.
   *
   * @param violated number of violations; the progress output lists them
   * @param reads reads that the nodes answered, by their role in a flight
   */
  record Result(
      long operations,
      double perSecond,
      long failed,
      long violated,
      Verdict.ReadCoverage seen,
      Map<String, Long> reads) {

    private static final int PER_MILLE = 1_000;

    /** Whether nothing was violated and the load was dense enough to reveal a violation. */
    boolean isMet() {
      return violated == 0
          && failed * PER_MILLE <= operations
          && seen.closeReads() * PER_MILLE >= operations
          && seen.edits() * PER_MILLE >= operations
          && seen.deletions() * PER_MILLE >= operations;
    }
  }

  private final CoalescingTestRegion region;
  private final Ticker ticker;
  private final Consumer<String> progress;

  SessionGuaranteesTrial(CoalescingTestRegion region, Ticker ticker, Consumer<String> progress) {
    this.region = region;
    this.ticker = ticker;
    this.progress = progress;
  }

  Result run(long operations) throws InterruptedException {
    region.startIsolatedNode();
    List<NodePlan> all = new ArrayList<>(region.nodes());
    all.add(region.isolatedNode());
    Map<String, Long> before = roles(all);
    try (WeirClient one = CoalescingTestRegion.clientOf(region.nodes());
        WeirClient other = CoalescingTestRegion.clientOf(region.nodes().reversed());
        WeirClient isolated = CoalescingTestRegion.clientOf(List.of(region.isolatedNode()))) {
      SessionLoad load =
          new SessionLoad(
              List.of(
                  new RegionalClient(0, one),
                  new RegionalClient(0, other),
                  new RegionalClient(0, isolated)),
              new SessionLoadConfig(SESSIONS, operations, FIRST_CHANNEL, CHANNELS, SEED),
              ticker,
              ForkJoinPool.commonPool());
      long begun = ticker.nanos();
      RecordedHistory history = load.run(progress);
      double seconds = (ticker.nanos() - begun) / 1e9;
      Map<String, Long> reads = roles(all);
      reads.replaceAll((role, count) -> count - before.getOrDefault(role, 0L));
      progress.accept(
          "checking %d operations, %d MB".formatted(history.size(), history.bytes() >> 20));
      Verdict verdict = Checkers.sessions(history, CheckerSettings.ofOneRegion(OLDEST_FLIGHT));
      verdict.violations().forEach(violation -> progress.accept(violation.toString()));
      load.examples()
          .forEach((code, message) -> progress.accept("the first " + code + ": " + message));
      return new Result(
          history.size(),
          history.size() / seconds,
          load.failed(),
          verdict.violated(),
          verdict.seen(),
          reads);
    }
  }

  private static Map<String, Long> roles(List<NodePlan> nodes) {
    Map<String, Long> reads = new LinkedHashMap<>();
    for (Role role : Role.values()) {
      String name = role.name().toLowerCase(Locale.ROOT);
      reads.put(
          name,
          CoalescingTestRegion.sum(nodes, "weir_flight_reads_total{role=\"%s\"}".formatted(name)));
    }
    return reads;
  }
}

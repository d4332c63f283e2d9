package dev.weir.chaos.suite;

import dev.weir.chaos.checker.CheckerSettings;
import dev.weir.chaos.checker.Checkers;
import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.checker.Verdict;
import dev.weir.chaos.checker.evidence.FaultEvidence;
import dev.weir.chaos.checker.evidence.HotChannelStorm;
import dev.weir.chaos.checker.evidence.InvariantBreach;
import dev.weir.chaos.checker.evidence.Observations;
import dev.weir.chaos.checker.evidence.Period;
import dev.weir.chaos.checker.evidence.RecoveryObservation;
import dev.weir.chaos.checker.history.OperationStats;
import dev.weir.chaos.checker.history.RecordedHistory;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.TwoRegionCluster;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.suite.faults.FaultContext;
import dev.weir.chaos.suite.faults.Nemesis;
import dev.weir.chaos.suite.faults.RealFault;
import dev.weir.chaos.workload.Pacing;
import dev.weir.chaos.workload.RegionalClient;
import dev.weir.chaos.workload.SessionLoad;
import dev.weir.chaos.workload.SessionLoadConfig;
import dev.weir.chaos.workload.UnrecordedReaders;
import dev.weir.client.WeirClient;
import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;

/**
 * One run of a fault schedule.
 *
 * <pre>
 *   start load ─► baseline ─► faults ─► heal ─► recovery ─► stop load ─► read all ─► check
 * </pre>
 */
final class ChaosRun implements AutoCloseable {

  private static final int SESSIONS = 28;
  private static final long OPERATIONS = 10_000_000;
  private static final long CHANNELS_OF_A_RUN = 1_000_000;
  private static final Duration CALM = Duration.ofSeconds(4);
  private static final Duration CALM_LIMIT = Duration.ofSeconds(30);

  /** Time allowed for recovery. */
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  private static final Duration RECOVERED_PERIOD = Duration.ofSeconds(4);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Share of the baseline throughput that counts as recovered. */
  private static final double AS_MUCH = 0.9;

  private static final double MOST_AWAY = 0.02;

  /** Clock skew that the checkers tolerate in runs with clock faults. */
  private static final Duration MOST_SKEW = Duration.ofMinutes(1);

  private static final int LEAST_OPERATIONS = 1_500;
  private static final int LEAST_SAMPLES = 300;

  private final Testbed testbed;
  private final FaultSchedule schedule;
  private final TwoRegionCluster regions;
  private final Ticker ticker;
  private final WeirClient eu;
  private final WeirClient us;
  private final SessionLoad load;
  private final ChaosCql cql;
  private final MetricsObserver metricsObserver;
  private final StallMeter stallMeter;
  private final long firstChannel;
  private final Observations observations = new Observations();
  private final List<String> invalid = new ArrayList<>();
  private final List<InvariantBreach> breaches = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private long faultNanos;
  private boolean stopped;

  /**
   * Prepares a run.
   *
   * @param number unique within the testbed
   */
  ChaosRun(Testbed testbed, FaultSchedule schedule, int number) {
    this.testbed = testbed;
    this.schedule = schedule;
    this.regions = testbed.regions();
    this.ticker = testbed.ticker();
    this.firstChannel = CHANNELS_OF_A_RUN * number;
    this.cql = new ChaosCql(regions.eu(), number, ticker);
    this.eu = regions.client(regions.eu());
    this.us = regions.client(regions.us());
    this.load =
        new SessionLoad(
            List.of(
                new RegionalClient(regions.eu().number(), eu),
                new RegionalClient(regions.us().number(), us)),
            new SessionLoadConfig(
                SESSIONS,
                OPERATIONS,
                firstChannel,
                schedule.workload().channels(),
                schedule.seed(),
                schedule.workload().behaviour()),
            ticker,
            new BurstyPacing(schedule.seed(), Pacing.on(ForkJoinPool.commonPool())));
    this.metricsObserver = new MetricsObserver(regions.nodes(), ticker);
    this.stallMeter = new StallMeter(ticker);
  }

  ChaosRunResult run() throws InterruptedException {
    load.start();
    // With both loads, two cores are 85 % busy at rest, and a storm would measure their run queue.
    if (!schedule.isLoneStorm()) {
      cql.start();
    }
    OperationStats calm = awaitCalm();
    long calmUntil = ticker.nanos();
    faultNanos = calmUntil;
    Period before = new Period(calmUntil - CALM.toNanos(), calmUntil);
    UnrecordedReaders crowd =
        new UnrecordedReaders(firstChannel, schedule.workload().channels(), ticker, (_, _) -> {});
    Nemesis nemesis =
        new Nemesis(
            schedule.faults(), new FaultContext(regions, testbed.tools(), eu, crowd, ticker));
    nemesis.run();
    long healed = ticker.nanos();
    notes.addAll(new TableConvergence(regions, ticker).await(observations));
    awaitRecovery(healed, calm);
    long recoveredNanos = ticker.nanos();
    Eventually.sleep(RECOVERED_PERIOD, ticker);
    long ended = ticker.nanos();
    stopped = true;
    RecordedHistory history = load.stop();
    if (schedule.isLoneStorm()) {
      cql.start();
    }
    breaches.addAll(cql.finish(new Period(calmUntil, healed), notes::add));
    FinalState finalState = new FinalState(regions, ticker, firstChannel);
    observations.add(
        new RecoveryObservation(
            before,
            healed,
            Duration.ofNanos(recoveredNanos - healed),
            ended,
            BurstyPacing.TOGETHER,
            finalState.queues()));
    breaches.addAll(finalState.sweep(schedule.workload().channels(), history, observations));
    metricsObserver.report(observations, storms(nemesis));
    reportStorms(nemesis, before);
    notes.add("longest stall of the load generator: %d ms".formatted(stallMeter.longestMillis()));
    new EpochLog(regions.cluster(), regions.nodes()).report(observations);
    if (nemesis.faults().size() == 1) {
      UnaffectedCallers.report(
          nemesis.faults().getFirst(), schedule.workload().channels(), observations);
    }
    notes.add(
        "%.1f s of faults, recovered after %.1f s, %.1f s in total"
            .formatted(
                (healed - calmUntil) / 1e9,
                (recoveredNanos - healed) / 1e9,
                (ticker.nanos() - calmUntil) / 1e9));
    notes.add("during the faults: " + OperationStats.of(history, calmUntil, healed, _ -> true));
    notes.add("extra readers: %d requests, %d failed".formatted(crowd.asked(), crowd.refused()));
    crowd.defects().forEach(each -> breaches.add(new InvariantBreach("I13", each)));
    return conclude(nemesis, history);
  }

  /** Returns the period of a storm, if that is the run's only fault. */
  private List<Period> storms(Nemesis nemesis) {
    return schedule.isLoneStorm()
        ? nemesis.faults().getFirst().period().stream().toList()
        : List.of();
  }

  private void reportStorms(Nemesis nemesis, Period before) {
    for (Period storm : storms(nemesis)) {
      long hot = nemesis.faults().getFirst().hotChannel().orElseThrow().value() - firstChannel;
      observations.add(new HotChannelStorm((int) hot, before, storm));
    }
  }

  RecordedHistory history() {
    return load.history();
  }

  /** When the schedule began. */
  long faultNanos() {
    return faultNanos;
  }

  /** Waits for a baseline period without failures. A timeout makes the run invalid. */
  private OperationStats awaitCalm() {
    long begun = ticker.nanos();
    Eventually.sleep(CALM, ticker);
    boolean isCalm =
        Eventually.holdsWithin(
            CALM_LIMIT,
            () -> {
              Eventually.sleep(POLL_INTERVAL, ticker);
              return lately(CALM).failed() == 0 && isHome();
            },
            ticker);
    OperationStats calm = lately(CALM);
    if (!isCalm) {
      invalid.add("no healthy baseline before the faults: " + calm);
    }
    notes.add("healthy baseline after %.1f s: %s".formatted((ticker.nanos() - begun) / 1e9, calm));
    return calm;
  }

  private OperationStats lately(Duration time) {
    long now = ticker.nanos();
    return OperationStats.of(load.history(), now - time.toNanos(), now, _ -> true);
  }

  /** Whether nearly all requests are served by their home region. */
  private boolean isHome() {
    long now = ticker.nanos();
    return OperationStats.of(
                load.history(), now - CALM.toNanos() / 2, now, OperationStats::needsOneRegion)
            .awayShare()
        <= MOST_AWAY;
  }

  /** Waits until failures stop and throughput is back. A timeout violates I12. */
  private void awaitRecovery(long healed, OperationStats calm) {
    Duration left = RECOVERY.minusNanos(ticker.nanos() - healed);
    double least = AS_MUCH * calm.answered() / CALM.toNanos() * RECOVERED_PERIOD.toNanos() / 2;
    boolean recovered =
        Eventually.holdsWithin(
            left,
            () -> {
              Eventually.sleep(POLL_INTERVAL, ticker);
              OperationStats now = lately(RECOVERED_PERIOD.dividedBy(2));
              return now.failed() == 0 && now.answered() >= least && isHome();
            },
            ticker);
    if (!recovered) {
      breaches.add(
          new InvariantBreach(
              "I12",
              "not recovered %d s after the last fault: %s"
                  .formatted(RECOVERY.toSeconds(), lately(RECOVERED_PERIOD))));
    }
  }

  private ChaosRunResult conclude(Nemesis nemesis, RecordedHistory history) {
    Map<String, List<FaultEvidence>> evidence = new LinkedHashMap<>();
    for (RealFault realFault : nemesis.faults()) {
      evidence.put(realFault.fault().number(), realFault.evidence());
      breaches.addAll(realFault.breaches());
      if (!realFault.hasFired()) {
        invalid.add(realFault.fault().number() + " did not fire as planned");
      }
    }
    if (history.size() < LEAST_OPERATIONS) {
      invalid.add("only %d operations".formatted(history.size()));
    }
    Verdict verdict = Checkers.all(history, observations, settings());
    verdict
        .violations()
        .forEach(
            each -> breaches.add(new InvariantBreach(each.invariant().number(), each.toString())));
    load.examples()
        .forEach((code, message) -> notes.add("the first %s: %s".formatted(code, message)));
    notes.add(
        "%d operations, failures %s; %s"
            .formatted(history.size(), load.failuresByCode(), verdict.seen()));
    Set<Invariant> unjudged = verdict.unjudged();
    if (!schedule.isLoneStorm()) {
      // ChaosCql reports these.
      unjudged.removeAll(Set.of(Invariant.CQL_STALE, Invariant.CQL_LOCK));
    }
    notes.add("not checked: " + unjudged);
    return new ChaosRunResult(schedule, invalid, breaches, evidence, notes);
  }

  private CheckerSettings settings() {
    CheckerSettings settings = CheckerSettings.ofSeveralRegions().withLeastSamples(LEAST_SAMPLES);
    boolean clocks =
        schedule.faults().stream().anyMatch(planned -> planned.fault() == Fault.CLOCKS);
    return clocks ? settings.skewed(MOST_SKEW) : settings;
  }

  @Override
  public void close() throws InterruptedException {
    if (!stopped) {
      load.stop();
    }
    cql.close();
    metricsObserver.close();
    stallMeter.close();
    eu.close();
    us.close();
  }
}

package dev.weir.chaos.drill;

import dev.weir.chaos.checker.evidence.FaultEvidence;
import dev.weir.chaos.checker.history.OperationStats;
import dev.weir.chaos.cluster.AdminHttpClient;
import dev.weir.chaos.cluster.BreakerMonitor;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.drill.injectors.FaultInjector;
import dev.weir.chaos.drill.report.DrillRecording;
import dev.weir.chaos.drill.report.PhaseTimes;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.FaultMode;
import dev.weir.chaos.workload.LoadStats;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs one drill, from the preconditions to the final read of all channels. Even an aborted drill
 * heals its fault and returns its recording.
 */
public final class DrillRun {

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final double MAX_REMOTE_FRACTION = 0.02;

  /** Sessions must reach this fraction of their nominal request rate. */
  private static final double MIN_RATE_FRACTION = 0.3;

  private final DrillContext context;
  private final DrillSpec spec;
  private final Ticker ticker;
  private final StopConditionMonitor stopMonitor;
  private final DrillLog log;
  private final Consumer<String> phase;
  private final DrillLoad drillLoad;
  private final DrillCql cql;
  private final PhaseCounters counters;
  private final BreakerMonitor breakers;
  private final List<FaultEvidence> evidence = new ArrayList<>();
  private final List<String> inconclusive = new ArrayList<>();
  private Optional<String> aborted = Optional.empty();
  private final RecordingBuilder recorder;
  private long baseline;
  private long fault;
  private long heal;
  private long healed;

  /**
   * Prepares a drill.
   *
   * @param phase receives the name of each phase as it starts
   */
  DrillRun(
      DrillContext context,
      Ticker ticker,
      StopConditionMonitor stopMonitor,
      DrillLog log,
      Consumer<String> phase) {
    this.context = context;
    this.spec = context.spec();
    this.ticker = ticker;
    this.stopMonitor = stopMonitor;
    this.log = log;
    this.phase = phase;
    this.drillLoad =
        new DrillLoad(
            spec, context.targets(), context.port().security(), context.firstChannel(), ticker);
    this.cql = new DrillCql(context, log, ticker);
    this.counters = new PhaseCounters(context.nodes(), context.port(), log, ticker);
    this.breakers = new BreakerMonitor(context.nodes(), context.port());
    this.recorder = new RecordingBuilder(context, drillLoad, counters, breakers, ticker);
  }

  /**
   * Runs a drill on a cluster that this process has started, without the capacity check.
   *
   * @param phase receives the name of each phase as it starts, on the calling thread
   */
  public static DrillRecording runOn(
      LocalCluster cluster,
      DrillSpec spec,
      FaultInjector injector,
      Ticker ticker,
      Consumer<String> progress,
      Consumer<String> phase)
      throws InterruptedException {
    List<DrillRegion> regions = cluster.regions().stream().map(DrillRegion::of).toList();
    long channel = DrillContext.firstChannelAt(InstantSource.system().instant());
    var context =
        new DrillContext(spec, regions, AdminHttpClient.PLAIN, injector, channel, Optional.empty());
    var stop = new StopConditionMonitor(spec.stop(), RunningDrill.stopFile(cluster.directory()));
    return new DrillRun(context, ticker, stop, new DrillLog(ticker, progress), phase).run();
  }

  /** Blocks until the drill is complete. */
  DrillRecording run() throws InterruptedException {
    try (counters;
        breakers;
        drillLoad;
        cql) {
      cql.prepare();
      begin();
      try {
        preconditions();
        baseline();
        injectFault();
      } catch (DrillAborted e) {
        aborted = Optional.of(String.valueOf(e.getMessage()));
        log.add("drill", "aborted: " + e.getMessage());
      } catch (WeirException e) {
        inconclusive.add("the drill could not continue: " + e.getMessage());
      } finally {
        heal();
      }
      awaitReturn();
      drillLoad.stop();
      return sweep();
    }
  }

  private void begin() {
    long now = ticker.nanos();
    baseline = now;
    fault = now;
    heal = now;
    healed = now;
    drillLoad.start();
  }

  /** Waits for a healthy window, because freshly started processes are slow for a while. */
  private void preconditions() throws DrillAborted {
    enter("preconditions");
    Duration window = spec.timing().preconditions();
    long begun = ticker.nanos();
    long end = begun + spec.timing().patience().toNanos();
    while (!isHealthy(begun, window)) {
      if (ticker.nanos() - end >= 0) {
        inconclusive.add(
            "no healthy window of %d s before the fault: %s"
                .formatted(window.toSeconds(), describe(window)));
        return;
      }
      sleep(Duration.ofMillis(200), false);
    }
  }

  private boolean isHealthy(long begun, Duration window) {
    long now = ticker.nanos();
    long from = now - window.toNanos();
    return from - begun >= 0
        && context.regions().stream()
            .allMatch(region -> isHealthy(recentStats(region, from, now), window));
  }

  private boolean isHealthy(OperationStats stats, Duration window) {
    return stats.operations() >= minRequests(window)
        && stats.failed() == 0
        && stats.awayFraction() <= MAX_REMOTE_FRACTION
        && stats.p99Millis() <= spec.objectives().p99().toMillis();
  }

  /** Returns the requests per region that make a window meaningful. */
  private long minRequests(Duration window) {
    double perSecond =
        CapacityCheck.callers(spec, context.regions().size()) - spec.load().hotReads();
    return Math.max(
        StopConditionMonitor.MIN_REQUESTS,
        (long) (MIN_RATE_FRACTION * perSecond * window.toMillis() / 1_000));
  }

  private String describe(Duration window) {
    long now = ticker.nanos();
    return context.regions().stream()
        .map(region -> region.name() + ": " + recentStats(region, now - window.toNanos(), now))
        .collect(Collectors.joining("; "));
  }

  private OperationStats recentStats(DrillRegion region, long from, long to) {
    return drillLoad.recent().stats(region.target().number(), from, to);
  }

  private void baseline() throws DrillAborted {
    if (!inconclusive.isEmpty()) {
      return;
    }
    cql.start();
    enter("baseline");
    baseline = ticker.nanos();
    counters.begin(DrillRecording.BEFORE);
    sleep(spec.timing().baseline(), true);
  }

  private void injectFault() throws DrillAborted {
    fault = ticker.nanos();
    if (!inconclusive.isEmpty()) {
      return;
    }
    if (spec.cold()) {
      addEvidence("cold", context.injector().restartSurvivors());
    }
    enter("fault");
    counters.begin(DrillRecording.DURING);
    recorder.mark();
    fault = ticker.nanos();
    heal = fault;
    FaultEvidence done = context.injector().inject();
    addEvidence("fault", done);
    if (spec.mode() == FaultMode.SURGE) {
      drillLoad.startHotReads();
      drillLoad.startScrollers();
    }
    enter("hold");
    Duration time = spec.timing().away(spec.mode());
    if (spec.isBlip()) {
      hold(time.minusNanos(ticker.nanos() - fault));
      return;
    }
    hold(time);
    if (spec.mode() != FaultMode.GRACEFUL) {
      addEvidence("check", context.injector().check());
    }
    if (spec.measuresRpo()) {
      recorder.readSurvivor();
    }
  }

  private void hold(Duration time) throws DrillAborted {
    long end = ticker.nanos() + time.toNanos();
    for (long left = time.toNanos(); left > 0; left = end - ticker.nanos()) {
      if (spec.mode() == FaultMode.SURGE) {
        drillLoad.raiseSurge();
      }
      sleep(Duration.ofNanos(Math.min(left, SECOND_NANOS)), true);
    }
  }

  private void addEvidence(String who, FaultEvidence what) {
    evidence.add(what);
    log.add(who, what.what() + (what.told().isEmpty() ? "" : ": " + what.told()));
    if (!what.seen()) {
      inconclusive.add("%s: not confirmed: %s".formatted(what.what(), what.told()));
    }
  }

  private void heal() {
    drillLoad.stopExtraLoad();
    heal = ticker.nanos();
    counters.begin(DrillRecording.AFTER);
    if (evidence.isEmpty()) {
      healed = heal;
      return;
    }
    enter("heal");
    try {
      addEvidence("heal", context.injector().heal());
    } catch (WeirException e) {
      inconclusive.add("healing failed; the fault ends at its expiry: " + e.getMessage());
    }
    healed = ticker.nanos();
  }

  private void awaitReturn() {
    if (evidence.isEmpty()) {
      return;
    }
    enter("return");
    int localRegion = context.affected().target().number();
    long end = ticker.nanos() + spec.timing().patience().toNanos();
    try {
      while (!drillLoad.recent().isLocal(localRegion, ticker.nanos())) {
        if (ticker.nanos() - end >= 0) {
          log.add("drill", "the region's callers have not returned");
          return;
        }
        sleep(Duration.ofMillis(200), false);
      }
      cql.failBack();
      sleep(spec.timing().settle(), false);
    } catch (DrillAborted e) {
      log.add("drill", "stopped waiting for the return: " + e.getMessage());
    }
  }

  /**
   * Sleeps, but aborts on a stop request. With {@code conditions}, also aborts on a stop condition.
   */
  private void sleep(Duration time, boolean conditions) throws DrillAborted {
    long end = ticker.nanos() + time.toNanos();
    while (ticker.nanos() - end < 0) {
      LockSupport.parkNanos(Math.min(POLL_NANOS, Math.max(1, end - ticker.nanos())));
      if (aborted.isEmpty()) {
        stopMonitor.throwIfStopRequested();
      }
      if (Thread.interrupted()) {
        throw new DrillAborted("interrupted");
      }
      if (conditions) {
        checkStopConditions();
      }
    }
  }

  private void checkStopConditions() throws DrillAborted {
    long now = ticker.nanos();
    long from = now - stopMonitor.conditions().window().toNanos();
    Map<String, OperationStats> others = new HashMap<>();
    context.others().forEach(region -> others.put(region.name(), recentStats(region, from, now)));
    Optional<String> why =
        StopConditionMonitor.violation(
            stopMonitor.conditions(), recentStats(context.affected(), from, now), others);
    if (why.isPresent()) {
      throw new DrillAborted(why.get());
    }
  }

  private void enter(String next) {
    phase.accept(next);
    log.add("phase", next);
  }

  private DrillRecording sweep() {
    enter("sweep");
    PhaseTimes times = new PhaseTimes(baseline, fault, heal, healed, ticker.nanos());
    requireTraffic(times);
    return recorder.build(times, log, evidence, inconclusive, aborted, cql.sweep(times));
  }

  private void requireSurge(LoadStats extra, int perSecond) {
    log.add(
        "surge",
        (perSecond > 0 ? "up to %d extra requests/s; ".formatted(perSecond) : "")
            + "%d reads answered, p99 %.0f ms, failed %s"
                .formatted(extra.reads(), extra.readMillis(99), extra.errorsByCode()));
    if (extra.reads() == 0) {
      inconclusive.add("no request of the surge was answered");
    }
    if (perSecond > 0 && extra.errors() == 0) {
      inconclusive.add(
          "%d extra requests/s caused no overload; raise load.surge".formatted(perSecond));
    }
  }

  private void requireTraffic(PhaseTimes times) {
    if (evidence.isEmpty() || aborted.isPresent()) {
      return;
    }
    for (DrillRegion region : context.regions()) {
      Duration before = Duration.ofNanos(times.fault() - times.baseline());
      OperationStats stats =
          drillLoad.stats(region.target().number(), times.baseline(), times.fault());
      if (!spec.cold() && stats.operations() < minRequests(before)) {
        inconclusive.add("too little baseline traffic in %s: %s".formatted(region.name(), stats));
      }
    }
    OperationStats during =
        drillLoad.stats(context.affected().target().number(), times.fault(), times.heal());
    if (during.operations() < (spec.isBlip() ? 1 : StopConditionMonitor.MIN_REQUESTS)) {
      inconclusive.add("too little traffic during the fault: " + during);
    }
    if (spec.mode() == FaultMode.SURGE) {
      requireSurge(drillLoad.extra(), drillLoad.surge());
    }
  }
}

package dev.weir.chaos.drill;

import dev.weir.chaos.checker.CheckerSettings;
import dev.weir.chaos.checker.Checkers;
import dev.weir.chaos.checker.LostWrites;
import dev.weir.chaos.checker.evidence.FaultEvidence;
import dev.weir.chaos.checker.evidence.FinalContents;
import dev.weir.chaos.checker.evidence.Observations;
import dev.weir.chaos.checker.history.Action;
import dev.weir.chaos.checker.history.OperationStats;
import dev.weir.chaos.checker.history.RecordedHistory;
import dev.weir.chaos.cluster.BreakerMonitor;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.drill.report.CqlFindings;
import dev.weir.chaos.drill.report.DrillRecording;
import dev.weir.chaos.drill.report.NodeRequestCounts;
import dev.weir.chaos.drill.report.PhaseTimes;
import dev.weir.chaos.drill.report.RegionSnapshot;
import dev.weir.chaos.drill.report.TimelineEvent;
import dev.weir.chaos.workload.ChannelContentsReader;
import dev.weir.client.WeirClient;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** Collects a drill's measurements and reads the channels' final contents. */
final class RecordingBuilder {

  /** Short, because the outage lasts until the surviving region is read. */
  private static final Duration SURVIVOR_PATIENCE = Duration.ofSeconds(3);

  private final DrillContext context;
  private final DrillLoad drillLoad;
  private final PhaseCounters counters;
  private final BreakerMonitor breakers;
  private final Ticker ticker;
  private final Clock wall = Clock.systemUTC();
  private final long beganMicros;
  private Optional<RegionSnapshot> survivor = Optional.empty();

  /** The same instant in ticker time and wall time. */
  private long markNanos;

  private long markMicros;

  RecordingBuilder(
      DrillContext context,
      DrillLoad drillLoad,
      PhaseCounters counters,
      BreakerMonitor breakers,
      Ticker ticker) {
    this.context = context;
    this.drillLoad = drillLoad;
    this.counters = counters;
    this.breakers = breakers;
    this.ticker = ticker;
    mark();
    this.beganMicros = markMicros;
  }

  /** Aligns ticker time with wall time. */
  void mark() {
    markNanos = ticker.nanos();
    markMicros = ChronoUnit.MICROS.between(Instant.EPOCH, wall.instant());
  }

  /** Reads a surviving region's contents. Losses are computed when the history is complete. */
  void readSurvivor() {
    RegionSnapshot snapshot = new RegionSnapshot(ticker.nanos(), new HashMap<>());
    retry(
        context.others().getFirst(),
        SURVIVOR_PATIENCE,
        client -> {
          readRemaining(client, ReadLevel.SESSION, snapshot.contents());
          survivor = Optional.of(snapshot);
          return true;
        });
  }

  /**
   * Waits for a region to hold all acknowledged writes. Returns how many it lacks; -1 if it is
   * unreadable.
   */
  private long missingIn(DrillRegion region) {
    AtomicLong missing = new AtomicLong(-1);
    retry(
        region,
        context.spec().timing().patience(),
        client -> {
          missing.set(-1);
          missing.set(
              LostWrites.of(drillLoad.history(), reader(client, ReadLevel.SESSION)).missing());
          return missing.get() == 0;
        });
    return missing.get();
  }

  /** Reads the channels at level STRONG. Omits those that stay unreadable. */
  private Map<Integer, Map<Long, Integer>> finalContents() {
    Map<Integer, Map<Long, Integer>> contents = new HashMap<>();
    retry(
        context.others().getFirst(),
        context.spec().timing().patience(),
        client -> {
          readRemaining(client, ReadLevel.STRONG, contents);
          return true;
        });
    return contents;
  }

  private void readRemaining(
      WeirClient client, ReadLevel level, Map<Integer, Map<Long, Integer>> contents) {
    for (int channel = 0; channel < context.spec().load().channels(); channel++) {
      contents.computeIfAbsent(channel, reader(client, level)::apply);
    }
  }

  private IntFunction<Map<Long, Integer>> reader(WeirClient client, ReadLevel level) {
    ChannelContentsReader reader = new ChannelContentsReader(client, level, ticker);
    return channel -> reader.of(new ChannelId(context.firstChannel() + channel));
  }

  /** Repeats an attempt against one region until it returns true or the limit has passed. */
  private void retry(DrillRegion region, Duration limit, Predicate<WeirClient> attempt) {
    try (WeirClient client = drillLoad.direct(region.target())) {
      BooleanSupplier succeeds =
          () -> {
            try {
              return attempt.test(client);
            } catch (WeirException _) {
              return false;
            }
          };
      Eventually.holdsWithin(limit, succeeds, ticker);
    } catch (WeirException _) {
      // The region is unreachable. The caller reports what was not read.
    }
  }

  DrillRecording build(
      PhaseTimes times,
      DrillLog log,
      List<FaultEvidence> evidence,
      List<String> inconclusive,
      Optional<String> aborted,
      Optional<CqlFindings> cql) {
    RecordedHistory history = drillLoad.history();
    // Must precede the STRONG reads, which repair what a region lacks.
    Map<String, Long> missing = new LinkedHashMap<>();
    context.regions().forEach(each -> missing.put(each.name(), missingIn(each)));
    Map<Integer, Map<Long, Integer>> contents = finalContents();
    List<String> why = new ArrayList<>(inconclusive);
    missing.forEach((region, count) -> {
      if (count < 0) {
        why.add("%s was unreadable at the end".formatted(region));
      }
    });
    Observations observations = new Observations();
    contents.forEach((channel, messages) ->
        observations.add(new FinalContents(channel, FinalContents.EVERY_REGION, messages)));
    Map<Integer, String> regions = new TreeMap<>();
    context.regions().forEach(each -> regions.put(each.target().number(), each.name()));
    return new DrillRecording(
        context.affected().target().number(),
        regions,
        times,
        history,
        events(times, log),
        breakers.since(markMicros),
        usage(times, history),
        evidence,
        contents,
        survivor,
        missing,
        Checkers.all(history, observations, CheckerSettings.ofSeveralRegions()),
        why,
        aborted,
        drillLoad.failures(),
        cql);
  }

  private Map<String, NodeRequestCounts> usage(PhaseTimes times, RecordedHistory history) {
    Map<String, NodeRequestCounts> usage = new TreeMap<>();
    usage.put(
        DrillRecording.BEFORE,
        counters.usage(DrillRecording.BEFORE, readsSent(history, times.baseline(), times.fault())));
    usage.put(
        DrillRecording.DURING,
        counters.usage(
            DrillRecording.DURING,
            readsSent(history, times.fault(), times.heal()) + drillLoad.extra().reads()));
    usage.put(
        DrillRecording.AFTER,
        counters.usage(DrillRecording.AFTER, readsSent(history, times.heal(), times.end())));
    return usage;
  }

  private static long readsSent(RecordedHistory history, long from, long to) {
    return OperationStats.of(history, from, to, each -> each.action() instanceof Action.Read)
        .operations();
  }

  private List<TimelineEvent> events(PhaseTimes times, DrillLog log) {
    for (BreakerMonitor.Transition each : breakers.since(beganMicros)) {
      long nanos = markNanos + (each.atMicros() - markMicros) * 1_000;
      log.observed(nanos, TimelineEvent.BREAKER, each.node(), each.region() + ": " + each.what());
    }
    return log.events(times);
  }
}

package dev.weir.chaos.drill;

import dev.weir.chaos.checker.CheckerSettings;
import dev.weir.chaos.checker.Checkers;
import dev.weir.chaos.checker.LostWrites;
import dev.weir.chaos.cluster.BreakerMonitor;
import dev.weir.chaos.drill.report.DrillRecording;
import dev.weir.chaos.drill.report.NodeRequestCounts;
import dev.weir.chaos.drill.report.PhaseTimes;
import dev.weir.chaos.drill.report.TimelineEvent;
import dev.weir.chaos.drill.spec.RegionEndpoints;
import dev.weir.chaos.evidence.FaultEvidence;
import dev.weir.chaos.evidence.FinalContents;
import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.history.Action;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.RecordedHistory;
import dev.weir.messages.Ticker;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Collects a drill's measurements and reads the channels' final contents. */
final class RecordingBuilder {

  private final DrillContext context;
  private final DrillLoad drillLoad;
  private final NodeCounterSampler counters;
  private final BreakerMonitor breakers;
  private final ContentCheck contentCheck;
  private final Ticker ticker;
  private final Clock wall = Clock.systemUTC();
  private final long beganMicros;
  private Optional<Map<Integer, Map<Long, Integer>>> away = Optional.empty();

  /** The same instant in ticker time and wall time. */
  private long markNanos;

  private long markMicros;

  RecordingBuilder(
      DrillContext context,
      DrillLoad drillLoad,
      NodeCounterSampler counters,
      BreakerMonitor breakers,
      Ticker ticker) {
    this.context = context;
    this.drillLoad = drillLoad;
    this.counters = counters;
    this.breakers = breakers;
    this.contentCheck = new ContentCheck(context.spec(), drillLoad, ticker);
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
  void away(RegionEndpoints survivor) {
    away = contentCheck.contents(survivor);
  }

  private Optional<LostWrites> lossesAway(RecordedHistory history, PhaseTimes times) {
    RecordedHistory before = ContentCheck.before(history, times.fault());
    return away.map(
        there -> LostWrites.of(before, channel -> there.getOrDefault(channel, Map.of())));
  }

  DrillRecording make(
      PhaseTimes times,
      DrillLog log,
      List<FaultEvidence> evidence,
      List<String> inconclusive,
      Optional<String> aborted) {
    RecordedHistory history = drillLoad.history();
    // Must precede the STRONG reads, which repair what a region lacks.
    Map<String, Long> missing = contentCheck.missing(context.targets());
    Map<Integer, Map<Long, Integer>> contents =
        contentCheck.everywhere(context.others().getFirst().target());
    List<String> why = new ArrayList<>(inconclusive);
    missing.forEach((region, count) -> {
      if (count < 0) {
        why.add("%s could not be read in the end".formatted(region));
      }
    });
    Observations observations = new Observations();
    contents.forEach((channel, there) ->
        observations.swept(new FinalContents(channel, FinalContents.EVERY_REGION, there)));
    Map<Integer, String> regions = new TreeMap<>();
    context.sites().forEach(site -> regions.put(site.target().number(), site.name()));
    return new DrillRecording(
        context.affected().target().number(),
        regions,
        times,
        history,
        events(times, log),
        usage(times, history),
        evidence,
        contents,
        lossesAway(history, times),
        missing,
        Checkers.all(history, observations, CheckerSettings.ofSeveralRegions()),
        why,
        aborted,
        drillLoad.failures());
  }

  private Map<String, NodeRequestCounts> usage(PhaseTimes times, RecordedHistory history) {
    Map<String, NodeRequestCounts> usage = new TreeMap<>();
    usage.put(
        DrillRecording.BEFORE,
        counters.usage(DrillRecording.BEFORE, asked(history, times.baseline(), times.fault())));
    usage.put(
        DrillRecording.DURING,
        counters.usage(
            DrillRecording.DURING,
            asked(history, times.fault(), times.heal()) + drillLoad.extra().reads()));
    usage.put(
        DrillRecording.AFTER,
        counters.usage(DrillRecording.AFTER, asked(history, times.heal(), times.end())));
    return usage;
  }

  private static long asked(RecordedHistory history, long from, long to) {
    long reads = 0;
    for (int i = 0; i < history.size(); i++) {
      Operation each = history.operation(i);
      boolean isThen =
          each.span().startedNanos() - from >= 0 && each.span().startedNanos() - to < 0;
      reads += isThen && each.action() instanceof Action.Read ? 1 : 0;
    }
    return reads;
  }

  private List<TimelineEvent> events(PhaseTimes times, DrillLog log) {
    List<TimelineEvent> events = new ArrayList<>();
    log.entries()
        .forEach(entry ->
            events.add(
                new TimelineEvent(
                    times.seconds(entry.nanos()), TimelineEvent.DRILL, entry.who(), entry.what())));
    counters
        .changes()
        .forEach(change ->
            events.add(
                new TimelineEvent(
                    times.seconds(change.nanos()), change.kind(), change.who(), change.what())));
    breakers
        .since(beganMicros)
        .forEach(transition ->
            events.add(
                new TimelineEvent(
                    times.seconds(markNanos + (transition.atMicros() - markMicros) * 1_000),
                    TimelineEvent.BREAKER,
                    transition.node(),
                    transition.region() + ": " + transition.what())));
    events.sort(Comparator.comparingDouble(TimelineEvent::seconds));
    return events;
  }
}

package dev.weir.chaos.drill.report;

import dev.weir.chaos.checker.CheckerSettings;
import dev.weir.chaos.checker.Checkers;
import dev.weir.chaos.checker.evidence.FaultEvidence;
import dev.weir.chaos.checker.history.Action;
import dev.weir.chaos.checker.history.CoveredIdRange;
import dev.weir.chaos.checker.history.CqlCall;
import dev.weir.chaos.checker.history.CqlHistory;
import dev.weir.chaos.checker.history.Operation;
import dev.weir.chaos.checker.history.Outcome;
import dev.weir.chaos.checker.history.RecordedHistory;
import dev.weir.chaos.checker.history.RequestOptions;
import dev.weir.chaos.checker.history.ResponseMetadata;
import dev.weir.chaos.checker.history.TimeSpan;
import dev.weir.chaos.cluster.BreakerMonitor;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.messages.Durability;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.ReadLevel;
import dev.weir.node.foundation.config.ConfigFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Builds synthetic recordings: two regions read ten channels every 50 ms. The load runs from -5 s
 * to 20 s, the fault from 0 to 10 s.
 */
public final class SampleRecordings {

  static final long FAULT = TimeUnit.SECONDS.toNanos(1_000);
  static final int EU = 0;
  static final int US = 1;

  static final DrillSpec SPEC =
      DrillSpec.read(
          new ConfigFile(
              "mine.yaml",
              """
              about: What is tested.
              mode: kill
              scope:
                region: eu
              objectives:
                rto: 2s
                p99: 200ms
                error-rate: 1
              load:
                channels: 10
              """),
          Map.of());

  private final List<Operation> operations = new ArrayList<>();
  private final List<TimelineEvent> events = new ArrayList<>();
  private final List<BreakerMonitor.Transition> transitions = new ArrayList<>();
  private final List<String> inconclusive = new ArrayList<>();
  private final Map<Integer, Map<Long, Integer>> contents = new HashMap<>();
  private Optional<CqlFindings> cql = Optional.empty();
  private Optional<String> aborted = Optional.empty();
  private List<FaultEvidence> evidence =
      List.of(new FaultEvidence("kill eu", true, "eu-db is dead"));
  private Map<String, Long> missing = Map.of("eu", 0L, "us", 0L);
  private Optional<RegionSnapshot> survivor = Optional.of(new RegionSnapshot(FAULT, Map.of()));

  private long retries = 30;

  private SampleRecordings() {
    for (int channel = 0; channel < 10; channel++) {
      contents.put(channel, Map.of());
    }
  }

  /**
   * Requests take 10 ms. Region us answers for eu from the fault until the heal.
   *
   * @param awayMillis requests of eu stall until this long after the fault
   */
  public static SampleRecordings recoveringAfter(long awayMillis) {
    return recoveringAfter(awayMillis, 50);
  }

  /** The same with a different request interval. */
  static SampleRecordings recoveringAfter(long awayMillis, long everyMillis) {
    SampleRecordings recordings = new SampleRecordings();
    for (long at = -5_000; at < 20_000; at += everyMillis) {
      int channel = (int) (Math.floorMod(at / 50, 10));
      boolean isAway = at >= 0 && at < 10_000;
      boolean isSlow = at >= 0 && at < awayMillis;
      recordings.read(EU, channel, at, isSlow ? awayMillis - at + 300 : 10, isAway ? US : EU);
      recordings.read(US, channel, at, 10, US);
    }
    return recordings;
  }

  private void read(int localRegion, int channel, long atMillis, long takes, int by) {
    operations.add(
        operation(
            localRegion,
            channel,
            Action.Read.UNANSWERED,
            Outcome.OK,
            span(atMillis, takes),
            new ResponseMetadata(by, Optional.empty(), Optional.empty())));
  }

  public SampleRecordings failing(int localRegion, int count, long atMillis) {
    for (int i = 0; i < count; i++) {
      operations.add(
          operation(
              localRegion,
              i % 10,
              Action.Read.UNANSWERED,
              Outcome.FAILED,
              span(atMillis + i, 5),
              ResponseMetadata.failed(ErrorCode.UNAVAILABLE)));
    }
    return this;
  }

  /** Adds a write with an unknown outcome. */
  SampleRecordings unknownWrite(long message, boolean isThere) {
    operations.add(
        operation(
            EU,
            3,
            new Action.Write(message, 0),
            Outcome.UNKNOWN,
            span(100, 5),
            ResponseMetadata.failed(ErrorCode.OUTCOME_UNKNOWN)));
    contents.put(3, isThere ? Map.of(message, 0) : Map.of());
    return this;
  }

  /** Adds a write, and a later read of its session that misses it. */
  SampleRecordings readingStale() {
    var metadata = new ResponseMetadata(US, Optional.empty(), Optional.empty());
    var empty = new Action.Read(new CoveredIdRange(0, 100), List.of());
    operations.add(operation(US, 3, new Action.Write(77, 0), Outcome.OK, span(120, 5), metadata));
    operations.add(operation(US, 3, empty, Outcome.OK, span(130, 5), metadata));
    contents.put(3, Map.of(77L, 0));
    return this;
  }

  /** Sets the retries of a node whose budget allows 290. */
  SampleRecordings retrying(long count) {
    retries = count;
    return this;
  }

  /** Adds a transition at eu-1, such as {@code eu: closed → open}. */
  public SampleRecordings moving(double seconds, String what) {
    events.add(new TimelineEvent(seconds, TimelineEvent.BREAKER, "eu-1", what));
    String[] parts = what.split(": ", 2);
    transitions.add(
        new BreakerMonitor.Transition(
            0, "eu-1", parts[0], parts[0].equals("eu"), parts[parts.length - 1]));
    return this;
  }

  SampleRecordings lacking(String region, long count) {
    missing = new TreeMap<>(missing);
    missing.put(region, count);
    return this;
  }

  SampleRecordings provingNothing(String why) {
    inconclusive.add(why);
    return this;
  }

  SampleRecordings withUnreadableSurvivor() {
    survivor = Optional.empty();
    return this;
  }

  SampleRecordings unharmed() {
    evidence = List.of();
    return this;
  }

  SampleRecordings brokenOff(String why) {
    aborted = Optional.of(why);
    return this;
  }

  private static TimeSpan span(long at, long takes) {
    long begun = FAULT + TimeUnit.MILLISECONDS.toNanos(at);
    return new TimeSpan(begun, begun + TimeUnit.MILLISECONDS.toNanos(takes));
  }

  private static Operation operation(
      int localRegion,
      int channel,
      Action action,
      Outcome outcome,
      TimeSpan span,
      ResponseMetadata metadata) {
    return new Operation(
        localRegion,
        channel,
        action,
        outcome,
        span,
        new RequestOptions(localRegion, ReadLevel.SESSION, Durability.REGION),
        metadata);
  }

  /** Adds a CQL application that reads this value during the fault, from an unwritten counter. */
  SampleRecordings readingCql(long value) {
    return withCql(value, Outcome.OK, false);
  }

  SampleRecordings withCql(long value, Outcome writes, boolean stuck) {
    var history = new CqlHistory();
    for (CqlCall.Kind kind : List.of(CqlCall.Kind.SET, CqlCall.Kind.LOCK)) {
      history.add(new CqlCall(kind, 2, 1, new TimeSpan(FAULT, FAULT), writes, false, false, ""));
    }
    history.add(
        new CqlCall(
            CqlCall.Kind.COUNT,
            0,
            value,
            new TimeSpan(FAULT, FAULT),
            Outcome.OK,
            false,
            false,
            ""));
    history.add(
        new CqlCall(
            CqlCall.Kind.LOCK,
            0,
            1,
            new TimeSpan(FAULT, FAULT),
            Outcome.FAILED,
            false,
            false,
            "refused"));
    var times = new PhaseTimes(FAULT - 1, FAULT, FAULT + 1, FAULT + 1, FAULT + 2);
    cql = Optional.of(CqlFindings.of("eu", history, times, true, true, stuck));
    return this;
  }

  /** Returns the JSON of a report with a CQL violation. */
  public static String jsonWithCql() {
    return ReportFiles.json(recoveringAfter(0).readingCql(1).report());
  }

  public DrillRecording recording() {
    RecordedHistory history = new RecordedHistory();
    operations.forEach(history::add);
    long second = TimeUnit.SECONDS.toNanos(1);
    return new DrillRecording(
        EU,
        new TreeMap<>(Map.of(EU, "eu", US, "us")),
        new PhaseTimes(
            FAULT - 5 * second,
            FAULT,
            FAULT + 10 * second,
            FAULT + 10 * second,
            FAULT + 20 * second),
        history,
        events,
        transitions,
        Map.of(
            DrillRecording.DURING,
            NodeRequestCounts.asked(1_000)
                .and(NodeRequestCounts.ofNode(250, 2_000, retries, 10, 5, 100))),
        evidence,
        contents,
        survivor,
        missing,
        Checkers.sessions(history, CheckerSettings.ofSeveralRegions()),
        inconclusive,
        aborted,
        Map.of(),
        cql);
  }

  DrillReport report() {
    return report(SPEC);
  }

  DrillReport report(DrillSpec spec) {
    return new DrillEvaluator(spec, recording())
        .report(
            new Provenance(
                "2026-01-01T00:00:00Z",
                60,
                Map.of("weir", "1"),
                spec.hash(),
                1,
                "./weir drill run"));
  }
}

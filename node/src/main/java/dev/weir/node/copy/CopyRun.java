package dev.weir.node.copy;

import dev.weir.node.copy.state.CopyRecord;
import dev.weir.node.copy.state.CopyTables;
import dev.weir.node.copy.state.Participant;
import dev.weir.node.copy.state.Pass;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in one copy: its mirror, its heartbeat and its threads. The copy has no leader.
 * Each node draws the same conclusions from the same rows, and the first records them.
 *
 * <p>Not thread-safe; methods block.
 */
final class CopyRun {

  private static final Logger log = LoggerFactory.getLogger(CopyRun.class);

  /** Writes that were under way before the mirror started reach the source within this time. */
  private static final Duration SETTLING = Duration.ofSeconds(3);

  private static final Duration OFTEN = Duration.ofMillis(250);
  private static final Duration SCHEMA_CHECK = Duration.ofSeconds(1);
  private static final Duration MIRROR_DRAIN = Duration.ofSeconds(2);
  private static final Duration THREAD_END = Duration.ofSeconds(1);

  private final CopyHost host;
  private final CopyTables tables;
  private final CopySessions sessions;
  private final RunParts run;
  private final MirrorPlans mirrorPlans;
  private final ReadTurner reads;
  private final Repairs repairs;
  private final RunCounts counts;
  private final SilenceDetector silence = new SilenceDetector(SilenceDetector.GIVE_UP);
  private final List<Loop> loops = new ArrayList<>();
  private final long mirroringSinceNanos;

  private boolean registered;
  private long recordedGaps;
  private long beats;
  private int acknowledgedRound;
  private ReadTurner.Share reported = new ReadTurner.Share(0, Optional.empty());

  /** Connects to the source, and starts to mirror. The first {@link #poll} must follow at once. */
  CopyRun(CopyRecord record, CopyHost host, CopyTables tables, CopyMetrics metrics) {
    CopySpec spec = CopySpec.parse(record.plan().spec());
    UUID incarnation = host.newId();
    this.host = host;
    this.tables = tables;
    this.sessions = new CopySessions(spec, host);
    this.run =
        new RunParts(
            host,
            tables,
            metrics,
            record.id(),
            incarnation,
            new Lease(record, host::nanos),
            new Copiers(spec, sessions, host),
            new MissedKeys(host, tables, record.id(), incarnation));
    this.reads = new ReadTurner(run);
    this.repairs = new Repairs(run);
    this.counts = new RunCounts(host, metrics);
    this.mirrorPlans = new MirrorPlans(spec, sessions, run.missed(), host);
    mirrorPlans.refresh();
    this.mirroringSinceNanos = host.nanos();
    startLoops();
  }

  private void startLoops() {
    loops.add(Loop.every(SCHEMA_CHECK, "schemas", host.clock(), this::followDatabases));
    loops.add(Loop.every(OFTEN, "missed", host.clock(), run.missed()::flush));
    loops.add(Loop.every(OFTEN, "reads", host.clock(), reads::apply));
    loops.add(Loop.start("repairs", host.clock(), repairs::step));
    RangeWork work = new RangeWork(run);
    for (int worker = 1; worker <= host.config().workers(); worker++) {
      loops.add(Loop.start("worker-" + worker, host.clock(), work::step));
    }
  }

  private void followDatabases() {
    sessions.connectTarget();
    mirrorPlans.refresh();
    run.copiers().refresh();
    sessions.findMissingTables();
  }

  /**
   * Reads the shared state, records what follows from it, and sends a heartbeat.
   *
   * @param serving whether the endpoint may have taken writes
   * @return false if the copy is over
   */
  boolean poll(boolean serving) {
    long began = host.nanos();
    try {
      Optional<CopyRecord> record =
          tables.control().read().filter(found -> found.id().equals(run.copy()) && found.active());
      record.ifPresent(found -> follow(found, serving, began));
      return record.isPresent();
    } catch (RuntimeException e) {
      silence.reset();
      throw e;
    }
  }

  private void follow(CopyRecord found, boolean serving, long beganNanos) {
    if (!registered) {
      register(found, serving);
    }
    // Read before the roster, because a node writes its row before it becomes a member.
    Set<String> members = host.members().get();
    Roster roster = run.roster();
    if (!roster.holdsLeases(run.incarnation())) {
      // Its last statements may have overtaken a comparison, and its record may be outdated.
      run.lease().end();
      recordGap(host.node() + " returned after a long silence");
      beat();
      return;
    }
    CopyRecord record = recordOwnGap(found);
    record = recordOthersGaps(record, roster, members);
    record = advance(record, roster, members);
    if (!serving || beganNanos - mirroringSinceNanos >= SETTLING.toNanos()) {
      acknowledgedRound = found.proof().latest().round();
    }
    beat();
    run.lease().renew(record, beganNanos);
    reads.onPoll(roster, recordedGaps);
    if (!reads.apply().equals(reported)) {
      // The operator waits for this change.
      beat();
    }
    run.metrics().proven = record.proof().proven();
    run.metrics().missedKeys = roster.all().stream().mapToLong(Participant::backlog).sum();
  }

  /** {@code record} was read after the mirror started. */
  private void register(CopyRecord record, boolean serving) {
    if (serving && record.proof().history().stage() != Pass.Stage.WAITING) {
      run.missed().onUnknownRows(host.node() + " began to mirror after the history had begun");
    }
    beat();
    for (Participant earlier : run.roster().all()) {
      if (earlier.node().equals(host.node()) && !isSelf(earlier) && !earlier.ended()) {
        if (earlier.open()) {
          recordGap(host.node() + " ended without a clean stop");
        }
        tables.participants().end(run.copy(), earlier.incarnation());
      }
    }
    registered = true;
  }

  private boolean isSelf(Participant participant) {
    return participant.incarnation().equals(run.incarnation());
  }

  private CopyRecord recordOwnGap(CopyRecord record) {
    MissedKeys.Gaps gaps = run.missed().gaps();
    if (gaps.count() == recordedGaps) {
      return record;
    }
    CopyRecord changed = recordGap(gaps.reason());
    recordedGaps = gaps.count();
    return changed;
  }

  private CopyRecord recordOthersGaps(CopyRecord found, Roster roster, Set<String> members) {
    CopyRecord record = found;
    for (Participant silent : silence.silent(roster.open(), host.nanos())) {
      if (!isSelf(silent)) {
        record = recordGap(silent.node() + " fell silent without a clean stop");
        tables.participants().giveUp(run.copy(), silent);
      }
    }
    List<String> outsiders = roster.outsiders(members);
    return outsiders.isEmpty()
        ? record
        : recordGap(String.join(", ", outsiders) + " served drivers without mirroring");
  }

  private CopyRecord recordGap(String reason) {
    String text = Problems.shortened(reason);
    return update(record -> record.withProof(proof -> proof.withGap(text, host.millis())));
  }

  /** Begins a pass that every node has acknowledged, and replaces a repairer that is gone. */
  private CopyRecord advance(CopyRecord found, Roster roster, Set<String> members) {
    CopyRecord record = found;
    Pass pass = found.proof().latest();
    if (pass.stage() == Pass.Stage.WAITING && roster.awaitedFor(pass.round(), members).isEmpty()) {
      record =
          update(latest -> latest.withProof(proof -> proof.begun(pass.round(), host.millis())));
    }
    Optional<UUID> repairer = found.repairer();
    // The roster may be older than the repairer, so a second one has to confirm.
    if (repairer.filter(roster::holdsLeases).isEmpty()
        && repairer.filter(run.roster()::holdsLeases).isEmpty()) {
      record = update(latest -> latest.repairedBy(run.incarnation(), repairer));
    }
    return record;
  }

  private CopyRecord update(UnaryOperator<CopyRecord> change) {
    return tables.control().update(run.copy(), change);
  }

  private void beat() {
    reported = reads.apply();
    Optional<String> problem =
        run.copiers()
            .problem()
            .or(repairs::problem)
            .or(() -> loops.stream().flatMap(loop -> loop.failure().stream()).findFirst());
    var heartbeat =
        new Participant.Heartbeat(
            host.node(),
            ++beats,
            acknowledgedRound,
            reported.percent(),
            reported.held(),
            problem,
            repairs.repairedUpToMillis(),
            counts.next());
    tables.participants().beat(run.copy(), run.incarnation(), heartbeat);
  }

  /** Leaves a copy that is over. */
  void abandon() {
    stopWork();
    host.mirror().stop();
    sessions.close();
  }

  /**
   * Leaves a copy that goes on, after the endpoint has stopped. The row stays open unless every
   * write is mirrored or listed, so that other nodes then record a gap.
   */
  void leave() {
    stopWork();
    try {
      if (!registered) {
        register(tables.control().read().orElseThrow(), true);
      }
      if (!host.mirror().awaitIdle(MIRROR_DRAIN)) {
        run.missed().onUnknownRows(host.node() + " stopped with writes under way");
      }
      host.mirror().stop();
      run.missed().flush();
      recordOwnGap(run.lease().record());
      beat();
      tables.participants().end(run.copy(), run.incarnation());
    } catch (RuntimeException e) {
      log.warn(
          "cannot leave the copy cleanly; it needs a new comparison: {}", Problems.describe(e));
    } finally {
      sessions.close();
    }
  }

  private void stopWork() {
    reads.close();
    run.lease().end();
    loops.forEach(Loop::stop);
    mirrorPlans.close();
    long deadlineNanos = host.nanos() + THREAD_END.toNanos();
    loops.forEach(loop -> loop.await(Duration.ofNanos(deadlineNanos - host.nanos())));
    run.metrics().proven = false;
    run.metrics().missedKeys = 0;
  }
}

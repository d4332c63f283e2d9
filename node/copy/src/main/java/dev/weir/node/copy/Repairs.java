package dev.weir.node.copy;

import dev.weir.node.copy.LogReader.Batch;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.RangeProgress;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.TableCopier;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.state.CopyRecord;
import dev.weir.node.copy.state.MissedKey;
import dev.weir.node.copy.state.Participant;
import dev.weir.node.copy.state.Pass;
import dev.weir.node.copy.state.Survey;
import dev.weir.node.foundation.breaker.ProbingBreaker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/**
 * Copies rows from the source to the target after writes that the CQL endpoint could not mirror,
 * for this node's part of the token ring. One thread calls {@link #step}.
 *
 * <p>A round reads those writes' keys from the nodes' logs, repairs them, appends what is left to
 * this node's own log, and only then moves its cursors. So a crash at any point repeats repairs,
 * but loses none.
 */
final class Repairs {

  /** The partitions that are repaired at a time. As many errors in a row open a breaker. */
  private static final int PARALLEL_PARTITIONS = 8;

  /** No repair starts later in a round, so that the lag is measured this often. */
  private static final Duration ROUND = Duration.ofSeconds(3);

  private static final Duration IDLE = Duration.ofMillis(500);
  private static final Duration HELD = Duration.ofSeconds(2);
  private static final Duration FIRST_REST = Duration.ofSeconds(1);
  private static final Duration MAX_REST = Duration.ofSeconds(8);

  /** A busy row fails many rechecks, so a recheck reports a difference later than a repair. */
  private static final int QUIET_RECHECKS = 6;

  private static final int QUIET_REPAIRS = 2;

  /**
   * The scope of one circuit breaker. Rechecks have their own, because one dead replica fails them,
   * and must not stop the repairs.
   */
  private record Work(String table, boolean isRecheck) {}

  /** What an open breaker has refused. */
  private enum Refused {
    REPAIR,
    RECHECK
  }

  private final RunParts run;
  private final CopyHost host;
  private final RepairAssignment assignments;
  private final LogReader logs;

  /** Stop repairs that keep failing, because each one reads the application's database. */
  private final Map<Work, ProbingBreaker> breakers = new ConcurrentHashMap<>();

  /** Whether the last round met an open breaker, and repaired nothing. */
  private boolean isStalled;

  /** Whether that was the breaker of a table's repairs, and not only of its rechecks. */
  private boolean isFailing;

  private volatile long repairedUpToMillis;
  private volatile Optional<String> problem = Optional.empty();

  Repairs(RunParts run) {
    this.run = run;
    this.host = run.host();
    this.assignments = new RepairAssignment(run.incarnation());
    this.logs = new LogReader(run, assignments);
  }

  /** Every key that any node missed before this time is repaired; 0 if unknown. */
  long repairedUpToMillis() {
    return repairedUpToMillis;
  }

  Participant.Share assignment() {
    return assignments.announced();
  }

  /** Describes a repair that has failed, until no such key is left. */
  Optional<String> problem() {
    return problem;
  }

  /** Runs one round, and returns the pause before the next. */
  Duration step() {
    Runnable guard = run.guard(Repairs::mayRepair);
    run.missed().flush();
    long began = host.millis();
    Roster roster = run.roster();
    Optional<TokenRange> tokens = assignments.follow(roster);
    if (tokens.isEmpty() || run.lease().record().proof().history().stage() == Pass.Stage.WAITING) {
      return IDLE;
    }
    boolean isHeld = !mayRepair(run.lease().record()) || run.copiers().problem().isPresent();
    Batch batch = logs.read(roster, tokens.get(), isHeld || isFailing);
    var round =
        new RepairRound(batch.keys(), run.keys()::partition, host.writeTimeout(), host.millis());
    boolean hasTried = !isHeld && repairAll(round, guard);
    // Keys that only wait stay where they are, unless they keep a cursor from other keys.
    if (batch.keys().isEmpty() || hasTried || !(isHeld || isFailing || batch.isAllOwn())) {
      run.missed().append(round.left());
      assignments.advance(roster, batch.ends());
    }
    if (batch.complete()) {
      publish(round.left(), began);
    }
    logs.dropPassed(roster);
    repairedUpToMillis = Math.max(repairedUpToMillis, assignments.upToMillisOfAll(roster));
    if (isHeld || isStalled) {
      return HELD;
    }
    return hasTried || (batch.keys().isEmpty() && !batch.complete()) ? Duration.ZERO : IDLE;
  }

  private static boolean mayRepair(CopyRecord record) {
    return record.state() == CopyRecord.State.RUNNING;
  }

  /**
   * Returns whether any repair ran. A page of the backfill could bring back a row that a repair has
   * deleted, so a repair counts only if no node has copied its range meanwhile.
   */
  private boolean repairAll(RepairRound round, Runnable guard) {
    if (round.due().isEmpty()) {
      isStalled = false;
      isFailing = false;
      return false;
    }
    Optional<Survey> before = surveyOfBackfill();
    var tries = new Tries(round, guard);
    tries.run(key -> before.filter(it -> it.isBusy(run.keys().range(key))).isEmpty());
    guard.run();
    Optional<Survey> after = before.map(_ -> survey());
    for (MissedKey key : tries.equal) {
      if (after.isEmpty() || before.orElseThrow().restsUntil(after.get(), run.keys().range(key))) {
        round.succeeded(key, host.millis());
        run.metrics().repaired.add(key.isRecheck() ? 0 : 1);
      }
    }
    isStalled = !tries.refused.isEmpty() && tries.equal.isEmpty();
    isFailing = isStalled && tries.refused.contains(Refused.REPAIR);
    return tries.hasStarted;
  }

  /**
   * Returns the backfill's progress; empty once every range was tried. A later retry of a range
   * voids that range's comparison instead.
   */
  private Optional<Survey> surveyOfBackfill() {
    return run.lease().record().proof().history().ended()
        ? Optional.empty()
        : Optional.of(survey());
  }

  private Survey survey() {
    CopyRecord record = run.lease().record();
    return run.tables().jobs().survey(record, record.proof().history());
  }

  private void publish(List<MissedKey> left, long beganMillis) {
    assignments.setUpTo(
        left.stream()
            .filter(key -> !key.isRecheck())
            .mapToLong(MissedKey::sinceMillis)
            .reduce(beganMillis, Math::min));
    if (left.stream().allMatch(key -> key.tries() == 0)) {
      problem = Optional.empty();
    }
  }

  /** The repairs of one round. */
  private final class Tries {

    private final RepairRound round;
    private final Runnable guard;
    private final Queue<MissedKey> equal = new ConcurrentLinkedQueue<>();
    private volatile boolean hasStarted;
    private final Set<Refused> refused = ConcurrentHashMap.newKeySet();

    Tries(RepairRound round, Runnable guard) {
      this.round = round;
      this.guard = guard;
    }

    void run(Predicate<MissedKey> mayStart) {
      long deadlineNanos = host.nanos() + ROUND.toNanos();
      try (ExecutorService threads =
          Executors.newFixedThreadPool(
              PARALLEL_PARTITIONS, Thread.ofVirtual().name("weir-copy-repair").factory())) {
        for (List<MissedKey> partition : isFailing ? round.dueLeastTriedFirst() : round.due()) {
          threads.execute(() ->
              partition.stream()
                  .takeWhile(
                      key -> host.nanos() - deadlineNanos < 0 && mayGoOn() && mayStart.test(key))
                  .forEach(this::attempt));
        }
      }
    }

    private boolean mayGoOn() {
      try {
        guard.run();
        return true;
      } catch (CancellationException _) {
        return false;
      }
    }

    private void attempt(MissedKey key) {
      ProbingBreaker breaker =
          breakers.computeIfAbsent(
              new Work(key.table(), key.isRecheck()),
              _ -> new ProbingBreaker(host::nanos, PARALLEL_PARTITIONS, FIRST_REST, MAX_REST));
      if (!breaker.tryAcquire()) {
        refused.add(key.isRecheck() ? Refused.RECHECK : Refused.REPAIR);
        return;
      }
      hasStarted = true;
      try {
        repair(key);
        breaker.onSuccess();
      } catch (CancellationException _) {
        // The key stays untried.
        breaker.release();
        listAsUnsettled(key);
      } catch (RuntimeException e) {
        breaker.onFailure();
        if (e instanceof DatabaseFailure failure && failure.side() == Side.TARGET) {
          listAsUnsettled(key);
        }
        round.failed(key, host.millis());
        report(key, Problems.describe(e));
      }
    }

    /**
     * Lists a key for rechecks, because the repair's own write may still be applied. The key stays
     * listed even if the round is cancelled.
     */
    private void listAsUnsettled(MissedKey key) {
      long due = host.millis() + host.writeTimeout().toMillis();
      run.missed().addFound(key.recheck(RepairRound.RECHECKS, due));
    }

    private void repair(MissedKey key) {
      TableCopier copier = run.copiers().of(key.table());
      KeyPrefix rows = new KeyPrefix(key.values());
      RangeProgress progress = progress(key.table());
      if (key.isRecheck()
          ? copier.recheck(rows, key.write(), progress)
          : copier.repair(rows, key.write(), progress)) {
        equal.add(key);
        return;
      }
      round.failed(key, host.millis());
      if (key.tries() >= (key.isRecheck() ? QUIET_RECHECKS : QUIET_REPAIRS)) {
        report(key, "its rows still differ; weir copy compare names them");
      }
    }

    private void report(MissedKey key, String why) {
      problem = Optional.of("cannot repair a key of %s: %s".formatted(key.table(), why));
    }

    private RangeProgress progress(String table) {
      return new RangeProgress() {
        @Override
        public void onRows(int rows) {
          guard.run();
        }

        @Override
        public void onRepairNeeded(KeyPrefix key) {
          run.missed().addFound(table, key);
        }
      };
    }
  }
}

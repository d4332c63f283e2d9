package dev.weir.node.copy;

import dev.weir.node.copy.RepairRound.Repair;
import dev.weir.node.copy.missed.MissedWrite;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.RangeProgress;
import dev.weir.node.copy.state.CopyRecord;
import dev.weir.node.copy.state.MissedKey;
import dev.weir.node.copy.state.MissedKeyTable;
import dev.weir.node.copy.state.Participant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Works through all nodes' logs of missed keys, while this node is the repairer. One thread calls
 * {@link #step}.
 *
 * <p>A round reads keys, repairs them, appends what is left to this node's own log, and only then
 * moves the cursors. So a crash at any point repeats repairs, but loses none.
 */
final class Repairs {

  private static final int MAX_ROUND_KEYS = 10_000;
  private static final long MAX_ROUND_BYTES = 8 << 20;

  /** A round that is unlikely to repair anything stops reading the logs after this many keys. */
  private static final int SMALL_ROUND_KEYS = 100;

  /** No repair starts later in a round, so that the lag is measured this often. */
  private static final Duration ROUND = Duration.ofSeconds(3);

  private static final Duration HELD = Duration.ofSeconds(2);

  /** Ended participants stay for their counts, up to this number. */
  private static final int MAX_ENDED = 100;

  /**
   * The keys of one round.
   *
   * @param ends the position after the last key of each log
   * @param complete whether every log was read to its end
   */
  private record Batch(List<MissedKey> keys, Map<Participant, Long> ends, boolean complete) {}

  private final RunParts run;
  private final CopyHost host;
  private final RepairBackoff backoff = new RepairBackoff();
  private volatile long repairedUpToMillis;
  private volatile Optional<String> problem = Optional.empty();

  Repairs(RunParts run) {
    this.run = run;
    this.host = run.host();
  }

  /** Every key missed before this time is repaired; 0 until this node has been the repairer. */
  long repairedUpToMillis() {
    return repairedUpToMillis;
  }

  /** Describes a repair that has failed, until no such key is left. */
  Optional<String> problem() {
    return problem;
  }

  /** Runs one round, and returns the pause before the next. */
  Duration step() {
    if (!hasTurn(run.lease().record())) {
      problem = Optional.empty();
      return RepairBackoff.IDLE;
    }
    Runnable guard = run.lease().guard(record -> hasTurn(record) && mayRepair(record));
    run.missed().flush();
    long began = host.millis();
    Roster roster = run.roster();
    boolean isHeld = !mayRepair(run.lease().record()) || run.copiers().problem().isPresent();
    Batch batch = read(roster, isHeld || backoff.isFailing());
    if (isHeld) {
      publish(batch, batch.keys(), began);
      return HELD;
    }
    var round =
        new RepairRound(
            batch.keys(),
            table -> run.copiers().of(table).partitionColumns(),
            backoff.parallelism(),
            host.millis());
    if (!round.due().isEmpty() || !batch.complete()) {
      repairAll(round, guard);
      run.missed().append(round.left());
      batch.ends().forEach(this::moveCursor);
    }
    publish(batch, round.left(), began);
    forgetEnded(roster);
    return backoff.pauseAfter(round);
  }

  /** Before the history ends, one of its pages could bring back a row that a repair has deleted. */
  private boolean hasTurn(CopyRecord record) {
    return record.repairer().equals(Optional.of(run.incarnation()))
        && record.proof().history().ended();
  }

  private static boolean mayRepair(CopyRecord record) {
    return record.state() == CopyRecord.State.RUNNING;
  }

  private Batch read(Roster roster, boolean isSmall) {
    int maxKeys = isSmall ? SMALL_ROUND_KEYS : MAX_ROUND_KEYS;
    MissedKeyTable logs = run.tables().missedKeys();
    List<Participant> owners =
        new ArrayList<>(roster.all().stream().filter(each -> each.backlog() > 0).toList());
    // In a random order, a long log starves no other.
    Collections.shuffle(owners, host.random());
    List<MissedKey> keys = new ArrayList<>();
    Map<Participant, Long> ends = new LinkedHashMap<>();
    long bytes = 0;
    for (Participant owner : owners) {
      long position = owner.repaired();
      while (position < owner.listed()) {
        if (keys.size() >= maxKeys || bytes >= MAX_ROUND_BYTES) {
          return new Batch(keys, ends, false);
        }
        List<MissedKey> more =
            isSmall
                ? logs.readRow(owner.incarnation(), position)
                : logs.read(owner.incarnation(), position);
        if (more.isEmpty()) {
          skipIfLost(owner, position);
          return new Batch(keys, ends, false);
        }
        keys.addAll(more);
        bytes += more.stream().mapToLong(MissedKey::bytes).sum();
        position += more.size();
        ends.put(owner, position);
      }
    }
    return new Batch(keys, ends, true);
  }

  /** A missing row is lost, unless another repairer has moved the cursor meanwhile. */
  private void skipIfLost(Participant owner, long position) {
    boolean stuck =
        run.roster().all().stream()
            .anyMatch(
                now -> now.incarnation().equals(owner.incarnation()) && now.repaired() == position);
    if (stuck) {
      String reason = "the source lost keys that %s had listed".formatted(owner.node());
      run.tables()
          .control()
          .update(
              run.copy(),
              record -> record.withProof(proof -> proof.withGap(reason, host.millis())));
      moveCursor(owner, owner.listed());
    }
  }

  private void repairAll(RepairRound round, Runnable guard) {
    long deadlineNanos = host.nanos() + ROUND.toNanos();
    try (ExecutorService threads =
        Executors.newFixedThreadPool(
            backoff.parallelism(), Thread.ofVirtual().name("weir-copy-repair").factory())) {
      for (List<Repair> partition :
          backoff.isFailing() ? round.dueLeastTriedFirst() : round.due()) {
        threads.execute(() ->
            partition.stream()
                .takeWhile(repair -> host.nanos() - deadlineNanos < 0 && round.mayStart(repair))
                .forEach(repair -> repair(repair, round, guard)));
      }
    }
    guard.run();
  }

  private void repair(Repair repair, RepairRound round, Runnable guard) {
    String table = repair.rows().table();
    try {
      guard.run();
      KeyPrefix key = new KeyPrefix(repair.rows().values());
      if (run.copiers().of(table).rows().repair(key, MissedWrite.PLAIN, progress(table, guard))) {
        round.succeeded(repair);
        run.metrics().repaired.increment();
      } else {
        round.failed(repair, host.millis());
        if (repair.tries() > 1) {
          report(table, "its rows still differ; weir copy compare names them");
        }
      }
    } catch (CancellationException _) {
      // The key stays untried.
    } catch (RuntimeException e) {
      round.failedWithError(repair, host.millis());
      report(table, Problems.describe(e));
    }
  }

  private void report(String table, String why) {
    problem = Optional.of("cannot repair a key of %s: %s".formatted(table, why));
  }

  private RangeProgress progress(String table, Runnable guard) {
    return new RangeProgress() {
      @Override
      public void onRows(int rows) {
        guard.run();
      }

      @Override
      public void onRepairNeeded(KeyPrefix key) {
        run.missed().addFound(table, key.values());
      }
    };
  }

  private void moveCursor(Participant owner, long position) {
    run.tables().participants().setRepaired(run.copy(), owner.incarnation(), position);
    run.tables().missedKeys().deletePassed(owner.incarnation(), owner.repaired(), position);
  }

  private void publish(Batch batch, List<MissedKey> left, long beganMillis) {
    if (batch.complete()) {
      repairedUpToMillis =
          left.stream().mapToLong(MissedKey::sinceMillis).reduce(beganMillis, Math::min);
      if (left.stream().allMatch(key -> key.tries() == 0)) {
        problem = Optional.empty();
      }
    }
  }

  private void forgetEnded(Roster roster) {
    roster.all().stream()
        .filter(each -> each.ended() && each.backlog() == 0)
        .skip(MAX_ENDED)
        .forEach(each -> run.tables().delete(run.copy(), each));
  }
}

package dev.weir.node.copy;

import dev.weir.node.copy.state.CopyRecord;
import dev.weir.node.copy.state.CopyRecord.Finish;
import dev.weir.node.copy.state.CopyRecord.State;
import dev.weir.node.copy.state.CopyTables;
import dev.weir.node.copy.state.Participant;
import dev.weir.node.copy.state.ParticipantTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Ends a running table copy, for {@code weir copy stop} and {@code weir copy finish}, or one node's
 * part in it. Each method returns the copy's stored state, and blocks.
 */
record CopyEnding(CopyHost host, CopyTables tables, CopyStatus status) {

  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

  private static final Duration LAST_HEARTBEAT = Duration.ofSeconds(15);

  /** Stops the copy. Without {@code force}, it is refused if that would drop writes. */
  CopyRecord stop(CopyRecord record, boolean force) {
    if (!force) {
      Predicate<Roster> isPresent = newerThanNow(record);
      Roster roster = await(record, isPresent.and(now -> now.queued() + now.backlog() == 0));
      long waiting = roster.queued() + roster.backlog();
      if (waiting > 0) {
        throw Problems.refused(
            "the target lacks up to %,d writes, which are queued or wait for a repair;"
                    .formatted(waiting)
                + " run weir copy finish, or drop them with weir copy stop --force");
      }
    }
    return tables.control().update(record.id(), now -> now.in(State.STOPPED));
  }

  /**
   * Requests a last comparison of the recent writes, or stops the copy once the {@link Verdict}
   * finds it safe to switch to the target. Does nothing while another obstacle remains.
   */
  CopyRecord finish(CopyRecord record, boolean acceptsHiddenTtls) {
    Function<Verdict, List<String>> reasons =
        acceptsHiddenTtls ? Verdict::reasonsDespiteConsent : Verdict::reasons;
    Verdict verdict = status.verdict(record);
    if (!verdict.reasonsBeforeLastComparison().isEmpty()
        || !(acceptsHiddenTtls || verdict.hiddenTtls().isEmpty())) {
      return record;
    }
    if (!reasons.apply(verdict).isEmpty()) {
      return tables
          .control()
          .update(record.id(), now -> now.with(new Finish(host.millis(), false)));
    }
    await(record, newerThanNow(record));
    Verdict last = status.verdict(record);
    if (!reasons.apply(last).isEmpty()) {
      return last.record();
    }
    // The last comparison may have read masks before any node has noticed a withdrawn grant.
    var masks = new Masks(tables.keyspace().session(), host.source().login());
    Set<String> hidden = masks.hidden(masks.columns(record.plan().tableNames()), "source").keySet();
    if (!hidden.isEmpty()) {
      return withGap(record, Problems.shortened(Copiers.maskedReads(String.join(", ", hidden))));
    }
    CopyRecord after =
        tables
            .control()
            .update(
                record.id(),
                now -> now.equals(last.record()) ? now.finished(last.nowMillis()) : now);
    return after.active() ? after : awaitNodes(after, last.record().readOnly());
  }

  /**
   * Waits for each node's last heartbeat, which follows its refusal of further writes. If one tells
   * of a write at the last moment, the copy has failed, and the source takes writes again.
   *
   * @param readOnlyBefore the tables of earlier copies
   */
  private CopyRecord awaitNodes(CopyRecord stopped, List<String> readOnlyBefore) {
    for (UUID rows : List.of(stopped.id(), ParticipantTable.watchersOf(stopped.id()))) {
      await(rows, LAST_HEARTBEAT, roster -> roster.open().isEmpty());
    }
    if (!status.verdict(stopped).hasLateWrite()) {
      return stopped;
    }
    List<String> own =
        stopped.readOnly().stream().filter(table -> !readOnlyBefore.contains(table)).toList();
    return tables.control().replace(found -> found.orElseThrow().reopened(own));
  }

  /**
   * Ends a silent node's part in the copy, which the {@link Verdict} waits for. The gap covers
   * whatever the node has written up to now.
   */
  CopyRecord forget(CopyRecord record, String node) {
    CopyRecord after = null;
    for (UUID rows : List.of(record.id(), ParticipantTable.watchersOf(record.id()))) {
      for (Participant silent : roster(rows).silent()) {
        if (silent.node().equals(node)) {
          after = withGap(record, node + " was forgotten after its silence");
          tables.participants().end(rows, silent.incarnation());
        }
      }
    }
    if (after == null) {
      throw Problems.refused(
          "the copy has no node %s that has been silent for %d s; see weir copy status"
              .formatted(node, SilenceDetector.GIVE_UP.toSeconds()));
    }
    return after;
  }

  private CopyRecord withGap(CopyRecord record, String reason) {
    return tables
        .control()
        .update(
            record.id(),
            now -> now.withProof(it -> it.withGap(reason, Optional.empty(), host.millis())));
  }

  /**
   * Returns a test of whether every participating node has built a heartbeat after this call. It
   * requires two more heartbeats, because the first may already be on its way.
   */
  private Predicate<Roster> newerThanNow(CopyRecord record) {
    Map<UUID, Long> beats =
        roster(record.id()).open().stream()
            .collect(Collectors.toMap(Participant::incarnation, each -> each.heartbeat().number()));
    return roster ->
        roster.open().stream()
            .allMatch(
                each -> each.heartbeat().number() > beats.getOrDefault(each.incarnation(), 0L) + 1);
  }

  /**
   * Waits for the condition, at most {@link Lease#MAX_POLL_AGE}, and returns the nodes' latest
   * heartbeats.
   */
  private Roster await(CopyRecord record, Predicate<Roster> condition) {
    return await(record.id(), Lease.MAX_POLL_AGE, condition);
  }

  private Roster await(UUID rows, Duration limit, Predicate<Roster> condition) {
    long deadlineNanos = host.nanos() + limit.toNanos();
    Roster roster = roster(rows);
    while (!condition.test(roster) && host.nanos() - deadlineNanos < 0) {
      host.clock().pause().accept(BETWEEN_LOOKS);
      roster = roster(rows);
    }
    return roster;
  }

  private Roster roster(UUID rows) {
    return new Roster(tables.participants().read(rows));
  }
}

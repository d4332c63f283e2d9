package dev.weir.node.store.format;

import static dev.weir.node.store.format.FormatStage.BOTH_READ_ONE;
import static dev.weir.node.store.format.FormatStage.BOTH_READ_TWO;
import static dev.weir.node.store.format.FormatStage.CLEARING;
import static dev.weir.node.store.format.FormatStage.ONE;
import static dev.weir.node.store.format.FormatStage.TWO;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Upgrades or downgrades the storage format of a keyspace's messages while its nodes serve, one
 * {@link FormatStage} at a time. Blocks; one instance runs one change.
 *
 * <p>A node caches the stage for a fixed time, its lease ({@link FormatGate}). Each stage is stored
 * on every replica, and all leases of the previous stage end, before the next stage starts. So
 * nodes are never two stages apart.
 *
 * <p>A change may stop anywhere, and a later one may go either way. It first rewrites the row that
 * it finds. That completes a half-stored write, and stops a change that runs on another node.
 */
public final class FormatChange {

  private final FormatKeyspace keyspace;
  private final InstantSource wall;
  private final long driftMillis;

  /** Outlasts a lease, even on a clock that runs a quarter slower. */
  private final Duration settle;

  private final Consumer<Duration> sleep;
  private final Consumer<String> progress;
  private FormatRow row = FormatRow.NONE;

  /**
   * Creates a change.
   *
   * @param drift the most that two clocks differ, and that an id is ahead of its node
   * @param sleep returns after no less than the given time
   * @param progress receives a description of each step
   * @param lease that of every node's {@link FormatGate}
   */
  public FormatChange(
      FormatKeyspace keyspace,
      InstantSource wall,
      Duration drift,
      Consumer<Duration> sleep,
      Consumer<String> progress,
      Duration lease) {
    this.keyspace = keyspace;
    this.wall = wall;
    this.driftMillis = drift.toMillis();
    this.settle = lease.multipliedBy(7).dividedBy(5);
    this.sleep = sleep;
    this.progress = progress;
  }

  /**
   * Switches to format 2, for ids from a time shortly ahead.
   *
   * @param olderNodes describes the nodes that may lack format 2. One may have started just before
   *     the schema barred it, so each stage asks again, and returns to format 1 if there is any
   * @throws WeirException {@code FORMAT_CHANGE_STOPPED}, or the database's error
   */
  public void upgrade(Supplier<List<String>> olderNodes) {
    takeOver();
    if (!row.stage().readsTwo()) {
      returnToFormatOne();
    }
    keyspace.barOlderNodes(true, row.revision());
    if (row.stage() == ONE) {
      // One wait for the leases, and twice as much for a slow database.
      long fromMillis = Math.max(row.fromMillis(), highestIdMillis() + 3 * settle.toMillis());
      store(row.next(BOTH_READ_ONE, fromMillis));
      settle("write both formats");
      if (highestIdMillis() >= fromMillis) {
        throw undo(List.of("the database took too long to store the first stage"));
      }
      requireNone(olderNodes.get());
      store(row.next(BOTH_READ_TWO));
    }
    if (row.stage() == BOTH_READ_TWO) {
      settle("read format 2");
      requireNone(olderNodes.get());
      store(row.next(TWO));
    }
  }

  /**
   * Returns to format 1, and lets older nodes start.
   *
   * @throws WeirException {@code FORMAT_CHANGE_STOPPED}, or the database's error
   */
  public void downgrade() {
    takeOver();
    returnToFormatOne();
    keyspace.barOlderNodes(false, row.revision());
  }

  private void returnToFormatOne() {
    if (row.stage() == TWO) {
      store(row.next(BOTH_READ_TWO));
    }
    if (row.stage() == BOTH_READ_TWO) {
      settle("write both formats");
      keyspace.copyToFormatOne(row.format(), progress);
      store(row.next(BOTH_READ_ONE));
    }
    if (row.stage() == BOTH_READ_ONE) {
      settle("read format 1");
      store(row.next(CLEARING));
    }
    if (row.stage() == CLEARING) {
      settle("stop writing format 2");
      // No index entry has a later timestamp than this. Those of the next upgrade need a later one.
      long clearedMillis = wall.millis() + driftMillis;
      // Also proves that no other change has taken over during the wait.
      store(row.next(CLEARING, Math.max(row.fromMillis(), clearedMillis + driftMillis + 1)));
      progress.accept("removing the rows of format 2");
      keyspace.unindexFormatTwo(clearedMillis);
      // That visits every channel. An upgrade may have taken over since, and filled the tables.
      store(row.next(CLEARING));
      keyspace.clearFormatTwo();
      store(row.next(ONE));
    }
  }

  private void takeOver() {
    row = keyspace.latestRow();
    store(row.next(row.stage()));
  }

  private void store(FormatRow next) {
    if (!keyspace.replace(next)) {
      throw new WeirException(
          ErrorCode.FORMAT_CHANGE_STOPPED, "a change on another node has taken over");
    }
    row = next;
  }

  private void settle(String behaviour) {
    progress.accept("waiting %d s for every node to %s".formatted(settle.toSeconds(), behaviour));
    sleep.accept(settle);
  }

  /** The latest id time that any node accepts at present. */
  private long highestIdMillis() {
    return wall.millis() + 2 * driftMillis;
  }

  private void requireNone(List<String> obstacles) {
    if (!obstacles.isEmpty()) {
      throw undo(obstacles);
    }
  }

  private WeirException undo(List<String> reasons) {
    returnToFormatOne();
    keyspace.barOlderNodes(false, row.revision());
    return new WeirException(
        ErrorCode.FORMAT_CHANGE_STOPPED,
        "the keyspace is back in format 1, because " + String.join("; ", reasons));
  }
}

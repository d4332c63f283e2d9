package dev.weir.node.region.failover;

import dev.weir.node.region.failover.decision.JournalEntry;
import dev.weir.node.region.failover.decision.StaleRows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next step of a statement that reads rows while the local database may lack an
 * outage's writes. The statement must see those writes, or fail. It takes the first step that fits:
 *
 * <ol>
 *   <li>If none of its rows is stale, it runs locally.
 *   <li>It runs in both regions, and their answers are compared.
 *   <li>It waits for the repair of its partitions.
 *   <li>It runs at a quorum of every region, if that repair is impossible or slow.
 * </ol>
 *
 * <p>An instance serves one statement, whose lock guards it.
 */
final class StaleRowCheck {

  /** The longest wait, so that the statements on one wide partition cannot fill the node. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  /** Doubles with each comparison. Replication usually needs less. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

  private static final String UNREADABLE = "Weir cannot tell which rows the statement reads";
  private static final String SLOW =
      "the repair of the statement's partitions has not ended in time";

  /** What the statement does next. */
  enum Step {
    RUN,
    COMPARE,
    RAISE,
    WAIT,
    FAIL
  }

  private final RegionalWork<?> work;

  /** Empty if they are unknown. */
  private final Optional<List<JournalEntry>> rows;

  /** Null until a row is in doubt, because the answer takes a parse of the statement. */
  private @Nullable Boolean comparable;

  private int comparisons;
  private long comparedNanos;
  private boolean waiting;
  private long raiseNanos;
  private long giveUpNanos;
  private String obstacle = SLOW;

  StaleRowCheck(RegionalWork<?> work) {
    this.work = work;
    this.rows = work.partitions();
  }

  /**
   * Returns the step that is due.
   *
   * @param canCompare whether the failover region can take the statement
   * @param canRaise false once that has failed
   */
  Step next(StaleRows stale, boolean canCompare, boolean canRaise, long nowNanos) {
    List<JournalEntry> doubtful = rows.orElse(List.of()).stream().filter(stale::overlaps).toList();
    if (doubtful.isEmpty() && rows.isPresent()) {
      return Step.RUN;
    }
    boolean compares = canCompare && isComparable();
    if (compares && comparisons == 0) {
      return Step.COMPARE;
    }
    List<String> obstacles =
        rows.isEmpty()
            ? List.of(UNREADABLE)
            : doubtful.stream().flatMap(each -> stale.repair(each).stream()).toList();
    obstacle = obstacles.isEmpty() ? SLOW : obstacles.getFirst();
    // Behind a queue of repairs, raised reads would take the database's threads without a bound.
    boolean isSlow = waiting && nowNanos - raiseNanos >= 0 && !stale.hasQueue();
    if ((isSlow || !obstacles.isEmpty()) && canRaise && mayBeRaised(stale)) {
      return Step.RAISE;
    }
    if (hasWaitedEnough(nowNanos)) {
      return Step.FAIL;
    }
    boolean due =
        compares && nowNanos - comparedNanos >= FIRST_PAUSE.toNanos() << (comparisons - 1);
    return due && !obstacles.isEmpty() ? Step.COMPARE : Step.WAIT;
  }

  private boolean isComparable() {
    comparable = comparable == null ? work.isComparable() : comparable;
    return comparable;
  }

  private boolean mayBeRaised(StaleRows stale) {
    return work.isExactWhenRaised()
        && rows.filter(all -> all.stream().allMatch(each -> stale.isInGracePeriod(each.table())))
            .isPresent();
  }

  /** The driver must get the error before its own timeout, to learn the cause. */
  private boolean hasWaitedEnough(long nowNanos) {
    if (!waiting) {
      waiting = true;
      long waitNanos = Math.min(MAX_WAIT.toNanos(), work.leftNanos(nowNanos) / 5 * 4);
      // A raised read still needs a round trip between the regions.
      raiseNanos = nowNanos + waitNanos / 4 * 3;
      giveUpNanos = nowNanos + waitNanos;
    }
    return nowNanos - giveUpNanos >= 0;
  }

  /** Notes that the failover region has not confirmed the local answer. */
  void onUnconfirmed(long nowNanos) {
    comparisons++;
    comparedNanos = nowNanos;
  }

  /** Says why the step was {@link Step#FAIL}. */
  String reason() {
    return "the local database may lack an outage's writes to these rows, and %s; see weir status"
        .formatted(obstacle);
  }
}

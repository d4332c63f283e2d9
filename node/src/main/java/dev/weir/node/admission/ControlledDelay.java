package dev.weir.node.admission;

import java.util.concurrent.TimeUnit;

/**
 * Decides which requests may wait for the database: by how long the queue has stood, not by its
 * length. The idea is CoDel's.
 *
 * <ul>
 *   <li>A queue that has stood for up to five seconds is a burst. A request waits if its turn is
 *       expected in time. All wait in the first second and during the first thousand turns: a cold
 *       node or database is many times slower then than a moment later.
 *   <li>A queue that stands for longer is an overload: a longer one makes answers later, and not
 *       more. A request waits if its turn is expected within a quarter of the time that it has
 *       left, and within a second.
 * </ul>
 *
 * <p>Time is an argument. Guarded by the lock of {@link DatabaseWork}.
 */
final class ControlledDelay {

  private static final long UNKNOWN_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int UNKNOWN_TURNS = 1_000;
  private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A queue that is empty for less is the same queue when it fills again. */
  private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The longest wait, of calls whose deadline is far away. */
  private static final long LONGEST_IN_BURST_NANOS = TimeUnit.SECONDS.toNanos(4);

  private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Turns count less and less for their mean rate, by half in 0.7 seconds. */
  private static final double MEMORY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The weight of the latest request in the mean time at the database. */
  private static final double LATEST = 0.05;

  private boolean known;
  private boolean stands;
  private long sinceNanos;
  private long emptiedNanos;

  private long turnNanos;

  /** All turns since the queue stands. */
  private long count;

  /** The latest turns, and the time that they took. */
  private double turns;

  private double turnsTookNanos;
  private double databaseNanos;

  /** So many requests wait now. */
  void waiting(long nowNanos, int requests) {
    if (requests == 0) {
      if (stands) {
        stands = false;
        emptiedNanos = nowNanos;
      }
    } else if (!stands) {
      stands = true;
      turnNanos = nowNanos;
      if (!known || nowNanos - emptiedNanos > CALM_NANOS) {
        known = true;
        sinceNanos = nowNanos;
        count = 0;
        turns = 0;
        turnsTookNanos = 0;
      }
    }
  }

  /** A request has its turn while others wait. */
  void turn(long nowNanos) {
    if (stands) {
      double kept = Math.exp((turnNanos - nowNanos) / MEMORY_NANOS);
      count++;
      turns = turns * kept + 1;
      turnsTookNanos = turnsTookNanos * kept + (nowNanos - turnNanos);
      turnNanos = nowNanos;
    }
  }

  /** The database took so long for a request. */
  void answered(long tookNanos) {
    databaseNanos += LATEST * (tookNanos - databaseNanos);
  }

  /** Whether a request with so much time left may wait behind so many. */
  boolean mayWait(long nowNanos, int ahead, long leftNanos) {
    long standsNanos = stands ? nowNanos - sinceNanos : 0;
    if (standsNanos <= UNKNOWN_NANOS || standsNanos <= BURST_NANOS && count < UNKNOWN_TURNS) {
      return leftNanos > 0;
    }
    long most =
        standsNanos <= BURST_NANOS
            ? Math.min(leftNanos * 3 / 4, LONGEST_IN_BURST_NANOS)
            : Math.min(leftNanos / 4, LONGEST_NANOS);
    double expected = (ahead + 1) * (turnsTookNanos + nowNanos - turnNanos);
    return expected <= turns * most;
  }

  /** Whether the database may answer in time a request that has so much left, and has waited. */
  boolean isInTime(long leftNanos) {
    return !stands || leftNanos > databaseNanos;
  }
}

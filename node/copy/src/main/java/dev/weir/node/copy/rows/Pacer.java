package dev.weir.node.copy.rows;

import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/**
 * Slows a copy down when the database's latency rises, to protect the application. The workers of a
 * node share one. Thread-safe.
 *
 * <p>The pacer compares the time that recent answers took with the best time of similar requests.
 * Beyond twice the best, workers pause between pages, in proportion to the delay.
 */
public final class Pacer {
  /** Answers may take this many times the best before workers pause. */
  private static final double TOLERATED_SLOWDOWN = 2;

  /** A worker pauses at most this many times as long as it worked, so a copy always advances. */
  private static final double MAX_REST_PER_WORK = 4;

  private static final Duration MAX_REST = Duration.ofSeconds(2);

  /** The slowdown at which workers pause the most. */
  private static final double MAX_SLOWDOWN = TOLERATED_SLOWDOWN * (1 + MAX_REST_PER_WORK);

  /** The weight of the newest answer in the recent time. */
  private static final double SMOOTHING = 1 / 16.0;

  /**
   * Beyond this slowdown, the best time may stem from other rows or hardware, so it rises. Below
   * it, the best time stays. Otherwise a long copy would get used to the delay that it causes.
   */
  private static final double LASTING_SLOWDOWN = 3;

  /** The period in which a rising best time doubles. */
  private static final Duration BEST_DOUBLES = Duration.ofMinutes(1);

  /** An answer or a failure has no effect on the pace after this time. */
  private static final Duration STALE = Duration.ofSeconds(10);

  /** The kinds of work, each with a best time of its own. */
  public enum Work {
    SOURCE_READ,
    TARGET_READ,
    TARGET_WRITE
  }

  /** Requests of one kind whose sizes have the same highest bit. Small ones cost more per byte. */
  private record Similar(Work work, long size) {}

  private final CopyClock clock;
  private final Map<Similar, AnswerTimes> times = new HashMap<>();
  private final Map<Work, Long> lastFailures = new EnumMap<>(Work.class);

  public Pacer(CopyClock clock) {
    this.clock = clock;
  }

  /** Notes that a request which moved {@code bytes} took {@code nanos}. */
  public synchronized void onAnswer(Work work, long nanos, long bytes) {
    double cost = Math.max(1, nanos) / (double) Math.max(1, bytes);
    long now = clock.nanoTime().getAsLong();
    var similar = new Similar(work, Long.highestOneBit(bytes));
    times.computeIfAbsent(similar, _ -> new AnswerTimes(cost, now)).add(cost, now);
  }

  /** Notes a timeout or an overload. It sets the slowest pace. */
  public synchronized void onFailure(Work work) {
    lastFailures.put(work, clock.nanoTime().getAsLong());
  }

  /** Pauses a worker that has worked for {@code workedNanos} since its last call. */
  public void rest(long workedNanos) {
    long nanos = Math.min((long) (workedNanos * restPerWork()), MAX_REST.toNanos());
    if (nanos > 0) {
      clock.pause().accept(Duration.ofNanos(nanos));
    }
  }

  /** The ratio of a worker's pauses to its working time; 0 at full speed. */
  public synchronized double restPerWork() {
    long now = clock.nanoTime().getAsLong();
    if (lastFailures.values().stream().anyMatch(failed -> now - failed < STALE.toNanos())) {
      return MAX_REST_PER_WORK;
    }
    double slowdown = 0;
    for (AnswerTimes each : times.values()) {
      if (now - each.updated < STALE.toNanos()) {
        slowdown = Math.max(slowdown, each.recent / each.best);
      }
    }
    return Math.clamp(slowdown / TOLERATED_SLOWDOWN - 1, 0, MAX_REST_PER_WORK);
  }

  /** Nanoseconds per byte. */
  private static final class AnswerTimes {
    private double recent;
    private double best;
    private long updated;

    AnswerTimes(double cost, long now) {
      recent = cost;
      best = cost;
      updated = now;
    }

    void add(double cost, long now) {
      // The cap lets the pace recover soon after one very late answer.
      recent += (Math.min(cost, 2 * MAX_SLOWDOWN * best) - recent) * SMOOTHING;
      double doublings = (now - updated) / (double) BEST_DOUBLES.toNanos();
      double risen = Math.min(best * Math.pow(2, doublings), recent / LASTING_SLOWDOWN);
      best = Math.min(recent, Math.max(best, risen));
      updated = now;
    }
  }
}

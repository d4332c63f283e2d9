package dev.weir.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Detects a stalled or dead node from the silence of its connection. Any received byte ends the
 * silence.
 *
 * <ul>
 *   <li>With requests pending, the node is pinged after half of {@code suspectAfter}. After the
 *       other half it is suspect until the next byte. This distinguishes a slow response from a
 *       frozen node within a fraction of a second.
 *   <li>An idle node is pinged after the ping interval, and is dead after two unanswered pings.
 *       After a request times out, pings are ten times as frequent.
 * </ul>
 *
 * <p>The detector reads the socket before each verdict, because a busy process may starve the
 * selector thread while callers run turns. A check that runs late by its own period indicates a
 * local pause, and is postponed. Event loop only.
 */
final class Pulse {

  /** The monitored connection. */
  interface Patient {

    /** Reads any bytes that wait in the socket. */
    void listen();

    void ping();

    /** The node has pending requests and did not answer a ping. */
    void suspect();

    void trust();

    void dead();
  }

  private static final int MAX_UNANSWERED = 2;
  private static final int HURRY = 10;

  private final Timers timers;
  private final long intervalNanos;
  private final long halfNanos;
  private final Patient patient;
  private Optional<Timers.Timer> timer = Optional.empty();
  private Optional<Timers.Timer> watch = Optional.empty();
  private long heardNanos;
  private int unanswered;
  private boolean hurried;
  private boolean owes;
  private long owesSinceNanos;
  private boolean asked;
  private boolean suspect;

  Pulse(Timers timers, Duration interval, Duration suspectAfter, Patient patient) {
    this.timers = timers;
    this.intervalNanos = interval.toNanos();
    this.halfNanos = suspectAfter.toNanos() / 2;
    this.patient = patient;
  }

  void start() {
    heard(false);
    schedule(intervalNanos);
  }

  void stop() {
    timer.ifPresent(timers::cancel);
    timer = Optional.empty();
    watch.ifPresent(timers::cancel);
    watch = Optional.empty();
    owes = false;
  }

  boolean isSuspect() {
    return suspect;
  }

  void sent() {
    if (!owes) {
      owes = true;
      owesSinceNanos = timers.nowNanos();
      watchFor(halfNanos);
    }
  }

  /**
   * Records received bytes.
   *
   * @param more whether responses are still pending
   */
  void heard(boolean more) {
    heardNanos = timers.nowNanos();
    unanswered = 0;
    hurried = false;
    owes = more;
    owesSinceNanos = heardNanos;
    asked = false;
    boolean wasSuspect = suspect;
    suspect = false;
    if (owes) {
      watchFor(halfNanos);
    }
    if (wasSuspect) {
      patient.trust();
    }
  }

  /** Starts fast pings if nothing has arrived since a timed-out request was sent. */
  void missedSince(long sentNanos) {
    if (!hurried && timer.isPresent() && heardNanos - sentNanos < 0) {
      timer.ifPresent(timers::cancel);
      hurried = true;
      ask();
    }
  }

  /** One timer serves all requests. It reschedules itself if bytes arrived meanwhile. */
  private void watchFor(long delayNanos) {
    if (watch.isEmpty() && !suspect) {
      long atNanos = timers.nowNanos() + delayNanos;
      watch = Optional.of(timers.at(atNanos, () -> judge(atNanos)));
    }
  }

  private void judge(long dueNanos) {
    watch = Optional.empty();
    if (owes && timers.nowNanos() - owesSinceNanos >= halfNanos) {
      patient.listen();
    }
    if (!owes) {
      return;
    }
    long now = timers.nowNanos();
    long silentNanos = now - owesSinceNanos;
    if (now - dueNanos >= halfNanos) {
      watchFor(halfNanos);
    } else if (silentNanos < halfNanos) {
      watchFor(halfNanos - silentNanos);
    } else if (!asked) {
      asked = true;
      patient.ping();
      watchFor(halfNanos);
    } else {
      suspect = true;
      patient.suspect();
    }
  }

  private void check() {
    patient.listen();
    if (timer.isEmpty()) {
      // The read closed the connection.
      return;
    }
    long silentNanos = timers.nowNanos() - heardNanos;
    if (unanswered == 0 && silentNanos < intervalNanos) {
      schedule(intervalNanos - silentNanos);
    } else if (unanswered < MAX_UNANSWERED) {
      ask();
    } else {
      stop();
      patient.dead();
    }
  }

  private void ask() {
    unanswered++;
    patient.ping();
    schedule(hurried ? intervalNanos / HURRY : intervalNanos);
  }

  private void schedule(long delayNanos) {
    timer = Optional.of(timers.after(delayNanos, this::check));
  }
}

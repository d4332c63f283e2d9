package dev.weir.client.transport;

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
 * selector thread while callers run the event loop on their own threads. A check that runs late by
 * its own period indicates a local pause, and is postponed. Event loop only.
 */
final class FailureDetector {

  /** The monitored connection. */
  interface Listener {

    /** Reads any bytes that wait in the socket. */
    void readPending();

    void ping();

    /** The node has pending requests and did not answer a ping. */
    void onSuspected();

    void onRecovered();

    void onDead();
  }

  private static final int MAX_UNANSWERED = 2;
  private static final int FAST_PING_FACTOR = 10;

  private final Timers timers;
  private final long intervalNanos;
  private final long halfNanos;
  private final Listener listener;
  private Optional<Timers.Timer> timer = Optional.empty();
  private Optional<Timers.Timer> suspicionTimer = Optional.empty();
  private long receivedNanos;
  private int unanswered;
  private boolean fastPings;
  private boolean awaiting;
  private long awaitingSinceNanos;
  private boolean pinged;
  private boolean suspect;

  FailureDetector(Timers timers, Duration interval, Duration suspectAfter, Listener listener) {
    this.timers = timers;
    this.intervalNanos = interval.toNanos();
    this.halfNanos = suspectAfter.toNanos() / 2;
    this.listener = listener;
  }

  void start() {
    onReceived(false);
    schedule(intervalNanos);
  }

  void stop() {
    timer.ifPresent(timers::cancel);
    timer = Optional.empty();
    suspicionTimer.ifPresent(timers::cancel);
    suspicionTimer = Optional.empty();
    awaiting = false;
  }

  boolean isSuspect() {
    return suspect;
  }

  void onSent() {
    if (!awaiting) {
      awaiting = true;
      awaitingSinceNanos = timers.nowNanos();
      scheduleSuspicionCheck(halfNanos);
    }
  }

  /**
   * Records received bytes.
   *
   * @param more whether responses are still pending
   */
  void onReceived(boolean more) {
    receivedNanos = timers.nowNanos();
    unanswered = 0;
    fastPings = false;
    awaiting = more;
    awaitingSinceNanos = receivedNanos;
    pinged = false;
    boolean wasSuspect = suspect;
    suspect = false;
    if (awaiting) {
      scheduleSuspicionCheck(halfNanos);
    }
    if (wasSuspect) {
      listener.onRecovered();
    }
  }

  /** Starts fast pings if nothing has arrived since a timed-out request was sent. */
  void missedSince(long sentNanos) {
    if (!fastPings && timer.isPresent() && receivedNanos - sentNanos < 0) {
      timer.ifPresent(timers::cancel);
      fastPings = true;
      sendPing();
    }
  }

  /** One timer serves all requests. It reschedules itself if bytes arrived meanwhile. */
  private void scheduleSuspicionCheck(long delayNanos) {
    if (suspicionTimer.isEmpty() && !suspect) {
      long atNanos = timers.nowNanos() + delayNanos;
      suspicionTimer = Optional.of(timers.at(atNanos, () -> checkSuspicion(atNanos)));
    }
  }

  private void checkSuspicion(long dueNanos) {
    suspicionTimer = Optional.empty();
    if (awaiting && timers.nowNanos() - awaitingSinceNanos >= halfNanos) {
      listener.readPending();
    }
    if (!awaiting) {
      return;
    }
    long now = timers.nowNanos();
    long silentNanos = now - awaitingSinceNanos;
    if (now - dueNanos >= halfNanos) {
      scheduleSuspicionCheck(halfNanos);
    } else if (silentNanos < halfNanos) {
      scheduleSuspicionCheck(halfNanos - silentNanos);
    } else if (!pinged) {
      pinged = true;
      listener.ping();
      scheduleSuspicionCheck(halfNanos);
    } else {
      suspect = true;
      listener.onSuspected();
    }
  }

  private void checkIdle() {
    listener.readPending();
    if (timer.isEmpty()) {
      // The read closed the connection.
      return;
    }
    long silentNanos = timers.nowNanos() - receivedNanos;
    if (unanswered == 0 && silentNanos < intervalNanos) {
      schedule(intervalNanos - silentNanos);
    } else if (unanswered < MAX_UNANSWERED) {
      sendPing();
    } else {
      stop();
      listener.onDead();
    }
  }

  private void sendPing() {
    unanswered++;
    listener.ping();
    schedule(fastPings ? intervalNanos / FAST_PING_FACTOR : intervalNanos);
  }

  private void schedule(long delayNanos) {
    timer = Optional.of(timers.after(delayNanos, this::checkIdle));
  }
}

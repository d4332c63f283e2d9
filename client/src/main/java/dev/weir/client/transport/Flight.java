package dev.weir.client.transport;

import dev.weir.client.protocol.Query;
import dev.weir.messages.Deadline;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Identical reads that are coalesced into one request. The request carries the latest deadline of
 * these reads (the waiters), and all their session tokens, which say how fresh the answer must be.
 * Event loop only.
 */
final class Flight {

  /**
   * Identifies reads that can be coalesced.
   *
   * @param regions one bit for each region among the read's tokens. A remote token can delay or
   *     degrade an answer, which must not affect sessions without one
   * @param suspect the read's tokens if one has a future timestamp, or else none. In a union, such
   *     a token would hide another session's token, and nodes do not trust it
   * @param patience the time left of a read with tokens, rounded down by less than a third. A node
   *     may wait half the request's time for a remote region, and must degrade in time for all
   */
  record Key(Request<?> request, ReadLevel level, int regions, Tokens suspect, long patience) {

    /** Outlasts a node's longest wait for a remote region, which is 500 ms. */
    private static final long MAX_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    /** Creates a key. Tokens after {@code latestMicros} count as lying in the future. */
    static Key of(Query.Ask read, long latestMicros, long leftNanos) {
      Tokens tokens = read.tokens();
      Tokens suspect = isAnyAfter(tokens, latestMicros) ? tokens : Tokens.NONE;
      long patience = tokens.isEmpty() ? MAX_PATIENCE_NANOS : patienceOf(leftNanos);
      return new Key(read.request(), read.level(), regionsOf(tokens), suspect, patience);
    }

    /**
     * Rounds the time left down to its two highest bits, and caps it, so that reads with similar
     * deadlines get the same key.
     */
    private static long patienceOf(long leftNanos) {
      long highest = Long.highestOneBit(leftNanos);
      return leftNanos >= MAX_PATIENCE_NANOS ? MAX_PATIENCE_NANOS : leftNanos & (highest / 2 * 3);
    }

    private static boolean isAnyAfter(Tokens tokens, long micros) {
      for (Token token : tokens.listed()) {
        if (token.sequence() > micros) {
          return true;
        }
      }
      return false;
    }

    private static int regionsOf(Tokens tokens) {
      int regions = 0;
      for (Token token : tokens.listed()) {
        regions |= 1 << token.region();
      }
      return regions;
    }
  }

  private final Key key;
  private final List<PendingRequest> waiters = new ArrayList<>();
  private Tokens tokens = Tokens.NONE;
  private long earliestNanos;
  private long latestNanos;
  private boolean sorted;
  private Optional<PendingRequest> request = Optional.empty();
  private Optional<Timers.Timer> timer = Optional.empty();

  Flight(Key key) {
    this.key = key;
  }

  Key key() {
    return key;
  }

  /** Adds a waiter, unless its tokens do not fit into the request. The first waiter always fits. */
  boolean join(PendingRequest waiter, Tokens seen) {
    Tokens all = tokens.and(seen);
    if (all.more()) {
      return false;
    }
    tokens = all;
    long atNanos = waiter.deadline().atNanos();
    if (waiters.isEmpty() || atNanos - earliestNanos < 0) {
      earliestNanos = atNanos;
    }
    if (waiters.isEmpty() || atNanos - latestNanos > 0) {
      latestNanos = atNanos;
    }
    waiters.add(waiter);
    return true;
  }

  /** The request that serves all waiters. */
  Query.Ask query() {
    return new Query.Ask(key.request, key.level, false, false, Optional.empty(), tokens, false);
  }

  void sendAs(PendingRequest sent) {
    request = Optional.of(sent);
  }

  /** Adds the waiters, and the flight's own request if it has one. */
  void addRequestsTo(List<PendingRequest> all) {
    all.addAll(waiters);
    request.ifPresent(all::add);
  }

  Deadline deadline() {
    return new Deadline(latestNanos);
  }

  List<PendingRequest> waiters() {
    return waiters;
  }

  /** Whether a waiter's deadline precedes the request's. */
  boolean hasEarlierDeadline() {
    return earliestNanos != latestNanos;
  }

  long earliestNanos() {
    return earliestNanos;
  }

  /**
   * The waiter with the earliest deadline. Sorts on first use, because most flights end in time.
   */
  PendingRequest earliest() {
    if (!sorted) {
      waiters.sort((a, b) -> Long.signum(b.deadline().atNanos() - a.deadline().atNanos()));
      sorted = true;
    }
    return waiters.get(waiters.size() - 1);
  }

  /** Removes the {@link #earliest} waiter. Requires {@link #hasEarlierDeadline}. */
  void removeEarliest() {
    waiters.remove(waiters.size() - 1);
    earliestNanos = earliest().deadline().atNanos();
  }

  /** Sets the flight's only timer, which must not be running. */
  void startTimer(Timers timers, long atNanos, Runnable task) {
    timer = Optional.of(timers.at(atNanos, task));
  }

  void cancelTimer(Timers timers) {
    timer.ifPresent(timers::cancel);
    timer = Optional.empty();
  }
}

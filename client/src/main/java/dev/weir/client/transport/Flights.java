package dev.weir.client.transport;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.WeirException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces the identical reads of one client into one request. A read joins only a {@link Flight}
 * that is not sent yet, so it gets an answer that its own request could have got. Joining later
 * would break a guarantee, whatever the session tokens say:
 *
 * <ol>
 *   <li>The client sends request R, and the node's query reads.
 *   <li>Another process writes M through that node, and tells a user of this process.
 *   <li>The user reads without a token. The node would show M, but R's answer lacks it.
 * </ol>
 *
 * <p>A flight is sent at the end of the event loop's turn in which it began. While {@value
 * #MAX_SENT} identical requests are unanswered, it waits for the next answer, a millisecond at
 * most.
 *
 * <p>A read in a flight (a waiter) has no frame or timer of its own. Event loop only.
 */
public final class Flights {

  /**
   * The number of unanswered identical requests from which the next flight is delayed. A delayed
   * read may miss a running query that it could have joined at the node, so the delay pays only for
   * many reads.
   */
  public static final int MAX_SENT = 4;

  static final long MAX_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * A read with less time left is not coalesced, because a flight's delay would take too much of
   * it.
   */
  static final long MIN_LEFT_NANOS = 10 * MAX_HOLD_NANOS;

  /** The lowest {@code limits.clock-drift}, so every node trusts a token that is less far ahead. */
  private static final long TRUSTED_AHEAD_MICROS = TimeUnit.SECONDS.toMicros(1);

  /**
   * A large flight notifies so many waiters one turn before the rest. Their next request then
   * starts its query while the other callbacks run.
   */
  public static final int FIRST_NOTIFIED = 64;

  /** The flights of one key. */
  private static final class Lane {

    /** The flight that reads can join. */
    private @Nullable Flight open;

    /** Includes {@code open}. A flight stays until its waiters are notified, for the recovery. */
    private final List<Flight> flights = new ArrayList<>(2);
  }

  private final RequestDispatcher dispatcher;
  private final EventLoop loop;
  private final Timers timers;

  /** Bounded by the in-flight limit, because each flight has a waiter. */
  private final Map<Flight.Key, Lane> lanes = new LinkedHashMap<>();

  /** The node's time in the last response. */
  private long nodeMicros;

  Flights(RequestDispatcher dispatcher, EventLoop loop) {
    this.dispatcher = dispatcher;
    this.loop = loop;
    this.timers = loop.timers();
  }

  /**
   * Whether the query may be coalesced. A traced or explained read reports on its own request, and
   * so needs one.
   */
  static boolean mayShare(Query query, long leftNanos) {
    return query instanceof Query.Ask ask
        && ask.request().isRead()
        && ask.level() != ReadLevel.STRONG
        && !ask.explained()
        && !ask.forwarded()
        && !ask.regional()
        && !ask.tokens().more()
        && leftNanos >= MIN_LEFT_NANOS;
  }

  void observeClock(long micros) {
    nodeMicros = micros;
  }

  /** Adds a read that {@link #mayShare} to the open flight of its key, or opens one. */
  void add(PendingRequest waiter) {
    Query.Ask read = (Query.Ask) waiter.query();
    long leftNanos = waiter.deadline().atNanos() - timers.nowNanos();
    Flight.Key key = Flight.Key.of(read, nodeMicros + TRUSTED_AHEAD_MICROS, leftNanos);
    Lane lane = lanes.computeIfAbsent(key, unused -> new Lane());
    Flight open = lane.open;
    if (open != null && open.join(waiter, read.tokens())) {
      return;
    }
    Flight flight = new Flight(key);
    flight.join(waiter, read.tokens());
    lane.flights.add(flight);
    if (open != null) {
      send(lane, open);
    }
    lane.open = flight;
    loop.atTurnEnd(() -> sendOrHold(lane, flight));
  }

  private void sendOrHold(Lane lane, Flight flight) {
    if (!flight.equals(lane.open)) {
      return;
    }
    if (lane.flights.size() <= MAX_SENT) {
      send(lane, flight);
    } else {
      flight.startTimer(timers, timers.nowNanos() + MAX_HOLD_NANOS, () -> send(lane, flight));
    }
  }

  private void send(Lane lane, Flight flight) {
    close(lane);
    flight.cancelTimer(timers);
    PendingRequest request;
    try {
      request = dispatcher.requestOf(flight);
    } catch (WeirException e) {
      fail(flight, e);
      return;
    }
    watchDeadlines(flight, request);
    dispatcher.start(request);
  }

  private static void close(Lane lane) {
    lane.open = null;
  }

  /**
   * Starts a timer for the earliest waiter's deadline. The waiters with the latest deadline need
   * none, because they end with the request.
   */
  private void watchDeadlines(Flight flight, PendingRequest request) {
    if (flight.hasEarlierDeadline()) {
      flight.startTimer(timers, flight.earliestNanos(), () -> expireWaiters(flight, request));
    }
  }

  private void expireWaiters(Flight flight, PendingRequest request) {
    long nowNanos = timers.nowNanos();
    Optional<WeirException> failure = dispatcher.missDeadline(request);
    if (failure.isEmpty()) {
      return;
    }
    while (flight.hasEarlierDeadline() && flight.earliestNanos() - nowNanos <= 0) {
      fail(flight.earliest(), failure.get());
      flight.removeEarliest();
    }
    watchDeadlines(flight, request);
  }

  /** Gives all waiters the same reply, which is immutable. */
  void succeed(Flight flight, Reply reply) {
    List<PendingRequest> waiters = flight.waiters();
    if (waiters.size() < 2 * FIRST_NOTIFIED) {
      succeed(waiters, reply);
      remove(flight);
      return;
    }
    flight.cancelTimer(timers);
    succeed(waiters.subList(0, FIRST_NOTIFIED), reply);
    Runnable rest =
        () -> {
          succeed(waiters.subList(FIRST_NOTIFIED, waiters.size()), reply);
          remove(flight);
        };
    // A timer instead of a task, because a restart drops timers and takes over the waiters.
    loop.atTurnEnd(() -> flight.startTimer(timers, timers.nowNanos(), rest));
  }

  private void succeed(List<PendingRequest> waiters, Reply reply) {
    for (PendingRequest waiter : waiters) {
      dispatcher.limit().release(waiter);
      waiter.succeed(reply);
    }
  }

  void fail(Flight flight, WeirException failure) {
    for (PendingRequest waiter : flight.waiters()) {
      fail(waiter, failure);
    }
    remove(flight);
  }

  /**
   * Fails a waiter with its own copy of the exception, because callers add suppressed ones to it.
   */
  private void fail(PendingRequest waiter, WeirException failure) {
    Throwable cause = failure.getCause();
    dispatcher.limit().release(waiter);
    waiter.fail(
        cause == null
            ? new WeirException(failure.code(), failure.getMessage(), failure.retryAfter())
            : new WeirException(failure.code(), failure.getMessage(), cause));
  }

  private void remove(Flight flight) {
    flight.cancelTimer(timers);
    Lane lane = Objects.requireNonNull(lanes.get(flight.key()));
    lane.flights.remove(flight);
    Flight open = lane.open;
    if (lane.flights.isEmpty()) {
      lanes.remove(flight.key());
    } else if (open != null) {
      // At the turn's end, so that the readers that were just answered can join.
      loop.atTurnEnd(() -> sendIfOpen(lane, open));
    }
  }

  private void sendIfOpen(Lane lane, Flight flight) {
    if (flight.equals(lane.open)) {
      send(lane, flight);
    }
  }

  /** The waiters and requests of all flights. */
  List<PendingRequest> requests() {
    List<PendingRequest> all = new ArrayList<>();
    lanes.values().forEach(lane -> lane.flights.forEach(flight -> flight.addRequestsTo(all)));
    return all;
  }
}

package dev.weir.node.foundation.requests;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Divides a request's time on this node into phases, which add up to the whole. A coalesced read
 * waits for a shared query (flight), and gets those parts of the flight's phases that passed while
 * it waited.
 */
public final class RequestTimes {

  /** What a request waits for. */
  public enum Phase {
    /** The stages before it queues or leaves the node. */
    NODE("this node"),
    /** The channel's running flights, before its own flight can start. */
    FLIGHT_WAIT("waiting for a flight to start"),
    QUEUE("admission queue"),
    DATABASE("database"),
    PEER("peer"),
    REGION("region"),
    /** The connection's event loop, after the flight has ended. */
    DELIVERY("delivery to the waiters");

    private final String words;

    Phase(String words) {
      this.words = words;
    }
  }

  /** The start of a phase, in nanoseconds since the request arrived. */
  private record Change(long at, Phase phase) {}

  /** A phase below this part of the whole is left out of the text. */
  private static final int NEGLIGIBLE_ONE_IN = 100;

  private final RequestProgress request;
  private final long wholeNanos;
  private final List<Change> changes = new ArrayList<>();
  private final Map<Phase, String> destinations = new EnumMap<>(Phase.class);
  private final Map<Phase, Long> nanos = new EnumMap<>(Phase.class);

  /** Evaluates a request that has ended. */
  public RequestTimes(AnsweredRequest answered) {
    this.request = answered.progress();
    this.wholeNanos = answered.nanos();
    changes.add(new Change(0, request.waiter() == null ? Phase.NODE : Phase.FLIGHT_WAIT));
    long from = 0;
    // A flight may itself wait for a flight: that of database coalescing, or one after a fallback.
    for (RequestProgress step = request; step != null; step = firstFlightOf(step)) {
      from = addChanges(step, from);
    }
    RequestProgress flight = request.flight();
    if (flight != null && flight.ended) {
      add(flight.endNanos(), 0, Phase.DELIVERY);
    }
    changes.sort(Comparator.comparingLong(Change::at));
    for (int i = 0; i < changes.size(); i++) {
      long until = i + 1 < changes.size() ? changes.get(i + 1).at() : wholeNanos;
      if (until > changes.get(i).at()) {
        nanos.merge(changes.get(i).phase(), until - changes.get(i).at(), Long::sum);
      }
    }
  }

  /**
   * Returns the flight that the step joined, even if a hedge answered first. The slow query would
   * otherwise look like a wait for the hedge.
   */
  private static @Nullable RequestProgress firstFlightOf(RequestProgress step) {
    FlightWaiter waiter = step.waiter();
    return waiter == null ? null : waiter.firstFlight();
  }

  /** Returns the earliest time at which a flight that the step waited for counts. */
  private long addChanges(RequestProgress step, long from) {
    long arrived = Math.clamp(step.arrivedNanos - request.arrivedNanos, from, wholeNanos);
    RequestProgress.Route route = step.route;
    if (route == null) {
      return arrived;
    }
    if (route.peer != null) {
      destinations.put(Phase.PEER, route.peer.name());
      changes.add(new Change(arrived, Phase.PEER));
    } else if (route.queued) {
      changes.add(new Change(arrived, Phase.QUEUE));
    }
    if (route.region != null) {
      destinations.put(Phase.REGION, route.region.name());
      add(route.regionNanos, from, Phase.REGION);
    }
    return route.admitted ? add(route.admittedNanos, from, Phase.DATABASE) : arrived;
  }

  private long add(long tickerNanos, long from, Phase phase) {
    long at = Math.clamp(tickerNanos - request.arrivedNanos, from, wholeNanos);
    changes.add(new Change(at, phase));
    return at;
  }

  /** The nanoseconds of each phase that took time. */
  public Map<Phase, Long> nanos() {
    return nanos;
  }

  /** One line: the phases, longest first, then the steps of {@code --explain}. */
  public String describe() {
    StringJoiner phases = new StringJoiner(", ");
    nanos.entrySet().stream()
        .filter(phase -> phase.getValue() >= wholeNanos / NEGLIGIBLE_ONE_IN)
        .sorted(Map.Entry.<Phase, Long>comparingByValue().reversed())
        .forEach(phase -> phases.add(nameOf(phase.getKey()) + " " + millis(phase.getValue())));
    List<String> parts = new ArrayList<>();
    if (phases.length() > 0) {
      parts.add(phases.toString());
    }
    FlightWaiter waiter = request.waiter();
    if (waiter != null && waiter.flight() != null) {
      parts.addAll(waiter.describe());
    }
    return String.join("; ", parts);
  }

  private String nameOf(Phase phase) {
    return destinations.containsKey(phase)
        ? phase.words + " " + destinations.get(phase)
        : phase.words;
  }

  /** Formats a time as {@code 412.3 ms}. */
  static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
  }
}

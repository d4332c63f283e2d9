package dev.weir.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One connection's requests: those in flight, up to the node's limit, and a FIFO backlog. A
 * saturated node therefore delays no requests to other nodes. The client's in-flight limit bounds
 * the backlog.
 */
final class Window {

  private final Map<Long, Sending> inFlight = new LinkedHashMap<>();
  private final Map<Long, Sending> backlog = new LinkedHashMap<>();
  private int max;

  /** Sets the node's limit. Nothing is sent before this call. */
  void open(int maxInFlight) {
    max = maxInFlight;
  }

  void add(Sending sending) {
    backlog.put(sending.errand().id(), sending);
  }

  /** Moves the next request into flight; empty if there is none or the window is full. */
  Optional<Sending> next() {
    if (inFlight.size() >= max || backlog.isEmpty()) {
      return Optional.empty();
    }
    Sending first = backlog.values().iterator().next();
    backlog.remove(first.errand().id());
    inFlight.put(first.errand().id(), first);
    return Optional.of(first);
  }

  boolean isInFlight(long id) {
    return inFlight.containsKey(id);
  }

  /** Whether no request is in flight. */
  boolean isQuiet() {
    return inFlight.isEmpty();
  }

  /** The request in flight with this id. */
  Optional<Errand> sent(long id) {
    return Optional.ofNullable(inFlight.get(id)).map(Sending::errand);
  }

  void remove(long id) {
    inFlight.remove(id);
    backlog.remove(id);
  }

  /** The requests in flight, oldest first. */
  List<Errand> unanswered() {
    return inFlight.values().stream().map(Sending::errand).toList();
  }

  List<Errand> takeUnsent() {
    List<Errand> unsent = backlog.values().stream().map(Sending::errand).toList();
    backlog.clear();
    return unsent;
  }

  List<Errand> takeUnanswered() {
    List<Errand> unanswered = unanswered();
    inFlight.clear();
    return unanswered;
  }
}

package dev.weir.client.transport;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One connection's requests: those in flight, up to the node's limit, and a FIFO backlog. A
 * saturated node therefore delays no requests to other nodes. The client's in-flight limit bounds
 * the backlog.
 */
final class RequestWindow {

  /** A request on this connection, with the forwarded flag to send. */
  record Attempt(PendingRequest request, boolean forwarded) implements FramedSocket.Outgoing {
    @Override
    public ByteBuffer frame(long nowNanos) {
      return request.frame(nowNanos, forwarded);
    }
  }

  private final Map<Long, Attempt> inFlight = new LinkedHashMap<>();
  private final Map<Long, Attempt> backlog = new LinkedHashMap<>();
  private int max;

  /** Sets the node's limit. Nothing is sent before this call. */
  void open(int maxInFlight) {
    max = maxInFlight;
  }

  void add(PendingRequest request, boolean forwarded) {
    backlog.put(request.id(), new Attempt(request, forwarded));
  }

  /** Moves the next request into flight; empty if there is none or the window is full. */
  Optional<Attempt> next() {
    if (inFlight.size() >= max || backlog.isEmpty()) {
      return Optional.empty();
    }
    Attempt first = backlog.values().iterator().next();
    backlog.remove(first.request().id());
    inFlight.put(first.request().id(), first);
    return Optional.of(first);
  }

  boolean isInFlight(long id) {
    return inFlight.containsKey(id);
  }

  /** Whether no request is in flight. */
  boolean isIdle() {
    return inFlight.isEmpty();
  }

  /** The request in flight with this id. */
  Optional<PendingRequest> sent(long id) {
    return Optional.ofNullable(inFlight.get(id)).map(Attempt::request);
  }

  void remove(long id) {
    inFlight.remove(id);
    backlog.remove(id);
  }

  /** The requests in flight, oldest first. */
  List<PendingRequest> unanswered() {
    return inFlight.values().stream().map(Attempt::request).toList();
  }

  List<PendingRequest> takeUnsent() {
    List<PendingRequest> unsent = backlog.values().stream().map(Attempt::request).toList();
    backlog.clear();
    return unsent;
  }

  List<PendingRequest> takeUnanswered() {
    List<PendingRequest> unanswered = unanswered();
    inFlight.clear();
    return unanswered;
  }
}

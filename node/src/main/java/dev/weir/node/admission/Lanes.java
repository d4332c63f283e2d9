package dev.weir.node.admission;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * One client's queued requests, in two lanes that take turns. A crowd on one partition uses one
 * lane, so it delays the client's other requests at most twofold.
 *
 * <p>Guarded by the lock of {@link AdmissionControl}.
 */
final class Lanes {
  private final Deque<QueuedRequest<?>> crowd = new ArrayDeque<>();
  private final Deque<QueuedRequest<?>> others = new ArrayDeque<>();
  private boolean crowdsTurn;

  int size() {
    return crowd.size() + others.size();
  }

  boolean isEmpty() {
    return size() == 0;
  }

  List<Deque<QueuedRequest<?>>> both() {
    return List.of(crowd, others);
  }

  /** Adds a request, and returns the number of turns up to its own. */
  int add(QueuedRequest<?> request) {
    if (crowd.isEmpty() && endsWith(others, request.key)) {
      crowd.addLast(others.removeLast());
    }
    var lane = request.heldBy != null || endsWith(crowd, request.key) ? crowd : others;
    lane.addLast(request);
    return Math.min(size(), 2 * lane.size());
  }

  private static boolean endsWith(Deque<QueuedRequest<?>> lane, long key) {
    return !lane.isEmpty() && lane.getLast().key == key;
  }

  /** Undoes the latest {@link #add}. */
  void withdraw(QueuedRequest<?> request) {
    (request.equals(crowd.peekLast()) ? crowd : others).removeLast();
  }

  QueuedRequest<?> getFirst() {
    return (isCrowdNext() ? crowd : others).getFirst();
  }

  QueuedRequest<?> removeFirst() {
    boolean fromCrowd = isCrowdNext();
    crowdsTurn = !fromCrowd;
    return (fromCrowd ? crowd : others).removeFirst();
  }

  private boolean isCrowdNext() {
    return others.isEmpty() || (crowdsTurn && !crowd.isEmpty());
  }
}

package dev.weir.node.admission;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the hot partitions of one {@link Gate}. A partition with {@value #SIZE} requests at once
 * has a <i>crowd</i>, which all its further requests join until the crowd is empty.
 *
 * <p>A request outside a crowd needs no lock. The gate's lock guards the rest.
 */
final class Crowds {

  static final int SIZE = 8;

  /** Includes the priority, so that a crowd throttles no request of another priority. */
  record Key(long partition, Priority priority) {}

  /** The requests of one partition and priority. */
  static final class Crowd {
    private int requests;
  }

  /**
   * The partitions with a remembered limit. Their second request founds a crowd, because seven
   * costly ones do harm.
   */
  final Set<Long> suspects = ConcurrentHashMap.newKeySet();

  private final Map<Key, Integer> outside = new ConcurrentHashMap<>();
  private final Map<Key, Crowd> crowds = new ConcurrentHashMap<>();
  private int requests;

  /**
   * Counts a request, unless it has to {@link #join} a crowd. Work that spreads over the database
   * never has to.
   */
  boolean tryAddOutside(QueuedRequest<?> request) {
    if (!request.work.hasPartition()) {
      return true;
    }
    Key key = request.crowdKey;
    if (crowds.containsKey(key)) {
      return false;
    }
    boolean few =
        outside.merge(key, 1, Integer::sum)
            < (!suspects.isEmpty() && suspects.contains(request.key) ? 2 : SIZE);
    if (!few) {
      remove(request);
    }
    return few;
  }

  /** Returns whether the request has founded the crowd. */
  boolean join(QueuedRequest<?> request) {
    request.crowd = crowds.computeIfAbsent(request.crowdKey, _ -> new Crowd());
    requests++;
    return request.crowd.requests++ == 0;
  }

  void remove(QueuedRequest<?> request) {
    if (request.crowd != null) {
      requests--;
      if (--request.crowd.requests == 0) {
        crowds.remove(request.crowdKey);
      }
    } else if (request.work.hasPartition()) {
      outside.computeIfPresent(request.crowdKey, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /** The requests that were present when this one's crowd formed, and still are. */
  int before(QueuedRequest<?> request) {
    return outside.getOrDefault(request.crowdKey, 0);
  }

  boolean isEmpty() {
    return requests == 0;
  }

  /** Whether a few crowds have more than half of {@code all} requests. */
  boolean dominate(int all) {
    return 2 * requests > all && areFew();
  }

  boolean areFew() {
    return crowds.size() <= SIZE;
  }
}

package dev.weir.node.admission;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The waiting requests of one priority, in groups that take turns. Within a group, flows take
 * turns. With partitions as groups and callers as flows, a hot partition or a greedy caller thus
 * delays mostly itself.
 *
 * <p>Every second turn goes to the oldest request, so that no flow waits much longer than in the
 * database's own queue. Guarded by its {@link Gate}.
 */
final class FairQueue {

  /** A flow keeps its turn this long, so that the answers for one connection share system calls. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private record Flow(Object group, Object name, Queue<QueuedRequest<?>> requests) {}

  /** The next in turn comes first, on both levels. */
  private final SequencedMap<Object, SequencedMap<Object, Flow>> groups = new LinkedHashMap<>();

  private final SequencedMap<QueuedRequest<?>, Flow> byAge = new LinkedHashMap<>();
  private @Nullable Flow turn;
  private long turnNanos;
  private boolean oldestHasTurn;

  boolean isEmpty() {
    return byAge.isEmpty();
  }

  boolean has(Object group, Object name) {
    return groups.containsKey(group) && flowsOf(group).containsKey(name);
  }

  void add(QueuedRequest<?> request, Object group, Object name) {
    Flow flow =
        flowsOf(group).computeIfAbsent(name, _ -> new Flow(group, name, new ArrayDeque<>(1)));
    flow.requests.add(request);
    byAge.put(request, flow);
  }

  private SequencedMap<Object, Flow> flowsOf(Object group) {
    return groups.computeIfAbsent(group, _ -> new LinkedHashMap<>());
  }

  /** Removes the next request. The queue must have one. */
  QueuedRequest<?> next(long nowNanos) {
    if (turn == null || turn.requests.isEmpty() || nowNanos - turnNanos >= TURN_NANOS) {
      oldestHasTurn = !oldestHasTurn;
      turn = oldestHasTurn ? byAge.firstEntry().getValue() : rotate(rotate(groups));
      turnNanos = nowNanos;
    }
    return remove(turn.requests.element());
  }

  private static <V> V rotate(SequencedMap<Object, V> members) {
    Map.Entry<Object, V> first = members.firstEntry();
    members.putLast(first.getKey(), first.getValue());
    return first.getValue();
  }

  /** Removes the matching requests, and returns them oldest first. */
  List<QueuedRequest<?>> removeIf(Predicate<QueuedRequest<?>> test) {
    List<QueuedRequest<?>> found = byAge.keySet().stream().filter(test).toList();
    found.forEach(this::remove);
    return found;
  }

  private QueuedRequest<?> remove(QueuedRequest<?> request) {
    Flow flow = Objects.requireNonNull(byAge.remove(request));
    flow.requests.remove(request);
    if (flow.requests.isEmpty()) {
      SequencedMap<Object, Flow> flows = flowsOf(flow.group);
      flows.remove(flow.name);
      if (flows.isEmpty()) {
        groups.remove(flow.group);
      }
    }
    return request;
  }
}

package dev.weir.node.proxy.upstream;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * A queue whose groups take turns, as do the groups within each group. An item's <i>path</i> names
 * its groups from the outside in, and all paths have the same length. Not thread-safe.
 */
final class Turns<T> {

  /** The next in turn comes first. */
  private final SequencedMap<Object, Turns<T>> groups = new LinkedHashMap<>();

  private final SequencedSet<T> items = new LinkedHashSet<>();

  boolean isEmpty() {
    return groups.isEmpty() && items.isEmpty();
  }

  void add(List<?> path, T item) {
    if (path.isEmpty()) {
      items.add(item);
    } else {
      groups.computeIfAbsent(path.getFirst(), _ -> new Turns<>()).add(rest(path), item);
    }
  }

  void remove(List<?> path, T item) {
    if (path.isEmpty()) {
      items.remove(item);
      return;
    }
    groups.computeIfPresent(
        path.getFirst(),
        (_, group) -> {
          group.remove(rest(path), item);
          return group.isEmpty() ? null : group;
        });
  }

  /** Returns the item whose turn it is, without removing it. The queue must have one. */
  T next() {
    if (groups.isEmpty()) {
      return items.getFirst();
    }
    Map.Entry<Object, Turns<T>> first = groups.firstEntry();
    groups.putLast(first.getKey(), first.getValue());
    return first.getValue().next();
  }

  private static List<?> rest(List<?> path) {
    return path.subList(1, path.size());
  }
}

package dev.weir.node.proxy.statistics;

import dev.weir.node.foundation.metrics.Metric;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The time series of one label, such as the table, for up to {@value #MAX_NAMES} of its values. All
 * further values count as {@value #OTHER}. Not thread-safe.
 */
final class CallSeries {
  static final int MAX_NAMES = 200;
  static final String OTHER = "(other)";

  private static final double NANOS_PER_SECOND = 1e9;

  /** The declarations, each with the one label. */
  record Family(Metric requests, Metric errors, Metric seconds, Metric writtenBytes) {}

  private record Counters(Counter requests, Counter errors, Counter seconds, Counter writtenBytes) {
    Stream<Counter> all() {
      return Stream.of(requests, errors, seconds, writtenBytes);
    }

    void add(Counters earlier) {
      requests.increment(earlier.requests.count());
      errors.increment(earlier.errors.count());
      seconds.increment(earlier.seconds.count());
      writtenBytes.increment(earlier.writtenBytes.count());
    }
  }

  private final Family family;
  private final MeterRegistry registry;
  private final Counters other;
  private final Map<String, Counters> exported = new HashMap<>();

  /** The names with calls since the last {@link #expire}. */
  private final Set<String> used = new HashSet<>();

  /** What the last {@link #expire} has removed. A name that returns continues its counts. */
  private final Map<String, Counters> expired = new HashMap<>();

  CallSeries(Family family, MeterRegistry registry) {
    this.family = family;
    this.registry = registry;
    this.other = register(OTHER);
  }

  /** Gives a name its own series, if there is room. */
  void admit(String name) {
    if (exported.size() < MAX_NAMES && !exported.containsKey(name) && !name.equals(OTHER)) {
      Counters fresh = register(name);
      Counters earlier = expired.remove(name);
      if (earlier != null) {
        fresh.add(earlier);
      }
      exported.put(name, fresh);
    }
  }

  /** Counts the calls for each of the names, and divides their bytes among the names' series. */
  void add(List<String> names, CallCounts calls) {
    Set<String> labels = new HashSet<>();
    names.forEach(name -> labels.add(exported.containsKey(name) ? name : OTHER));
    if (labels.isEmpty()) {
      labels.add(OTHER);
    }
    used.addAll(labels);
    for (String label : labels) {
      Counters counters = exported.getOrDefault(label, other);
      counters.requests.increment((double) calls.requests);
      counters.errors.increment((double) calls.errors);
      counters.seconds.increment((double) calls.nanos / NANOS_PER_SECOND);
      counters.writtenBytes.increment((double) calls.writtenBytes / labels.size());
    }
  }

  /**
   * If there is no room, removes the names without calls since the last expiry. Otherwise rotating
   * logins or daily tables would keep the room for as long as the node runs.
   */
  void expire() {
    expired.clear();
    if (exported.size() == MAX_NAMES) {
      for (String name : List.copyOf(exported.keySet())) {
        if (!used.contains(name)) {
          Counters idle = Objects.requireNonNull(exported.remove(name));
          idle.all().forEach(registry::remove);
          expired.put(name, idle);
        }
      }
    }
    used.clear();
  }

  private Counters register(String name) {
    return new Counters(
        family.requests.counter(registry, name),
        family.errors.counter(registry, name),
        family.seconds.counter(registry, name),
        family.writtenBytes.counter(registry, name));
  }
}

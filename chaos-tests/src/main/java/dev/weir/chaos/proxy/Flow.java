package dev.weir.chaos.proxy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The toxics and counters of one direction, shared by all connections of a proxy. */
final class Flow {

  private final LongAdder bytes = new LongAdder();
  private final Map<Class<? extends Toxic>, LongAdder> felt = new ConcurrentHashMap<>();
  private volatile List<Toxic> toxics = List.of();

  List<Toxic> toxics() {
    return toxics;
  }

  void become(List<Toxic> next) {
    toxics = next;
  }

  boolean swallows() {
    return toxics.stream().anyMatch(Toxic::swallows);
  }

  void passed(int count) {
    bytes.add(count);
  }

  void felt(Toxic toxic) {
    felt.computeIfAbsent(toxic.getClass(), _ -> new LongAdder()).increment();
  }

  Effects effects() {
    Map<Class<? extends Toxic>, Long> counts = new HashMap<>();
    felt.forEach((kind, count) -> counts.put(kind, count.sum()));
    return new Effects(bytes.sum(), counts);
  }
}

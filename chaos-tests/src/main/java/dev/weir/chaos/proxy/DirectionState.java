package dev.weir.chaos.proxy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The toxics and counters of one direction, shared by all connections of a proxy. */
final class DirectionState {

  private final LongAdder bytes = new LongAdder();
  private final Map<Class<? extends Toxic>, LongAdder> applied = new ConcurrentHashMap<>();
  private volatile List<Toxic> toxics = List.of();

  List<Toxic> toxics() {
    return toxics;
  }

  void setToxics(List<Toxic> next) {
    toxics = next;
  }

  boolean dropsData() {
    return toxics.stream().anyMatch(Toxic::dropsData);
  }

  void passed(int count) {
    bytes.add(count);
  }

  void applied(Toxic toxic) {
    applied.computeIfAbsent(toxic.getClass(), _ -> new LongAdder()).increment();
  }

  ToxicStats effects() {
    Map<Class<? extends Toxic>, Long> counts = new HashMap<>();
    applied.forEach((kind, count) -> counts.put(kind, count.sum()));
    return new ToxicStats(bytes.sum(), counts);
  }
}

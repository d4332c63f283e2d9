package dev.weir.node.cql.statistics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One statement's counts, with a {@link Tally} for each thread that counts it. Event loops thus
 * share no lock.
 */
final class StripedTally {

  private final Map<Long, Tally> stripes = new ConcurrentHashMap<>();

  /** Returns the current thread's tally. */
  Tally own() {
    Long thread = Thread.currentThread().threadId();
    Tally known = stripes.get(thread);
    return known == null ? stripes.computeIfAbsent(thread, _ -> new Tally()) : known;
  }

  /** See {@link Tally#successor}. */
  StripedTally successor() {
    var sum = new Tally();
    addTo(sum);
    var next = new StripedTally();
    next.stripes.put(Thread.currentThread().threadId(), sum.successor());
    return next;
  }

  void addTo(Tally sum) {
    stripes.values().forEach(stripe -> stripe.addTo(sum));
  }

  long weight() {
    return stripes.values().stream().mapToLong(Tally::weight).sum();
  }
}

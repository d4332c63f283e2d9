package dev.weir.node.cql.statistics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One statement's counts, with a {@link StatementStats} for each thread that counts it. Event loops
 * thus share no lock.
 */
final class StripedStats {

  private final Map<Long, StatementStats> stripes = new ConcurrentHashMap<>();

  /** Returns the current thread's counts. */
  StatementStats own() {
    Long thread = Thread.currentThread().threadId();
    StatementStats known = stripes.get(thread);
    return known == null ? stripes.computeIfAbsent(thread, _ -> new StatementStats()) : known;
  }

  /** See {@link StatementStats#successor}. */
  StripedStats successor() {
    var sum = new StatementStats();
    addTo(sum);
    var next = new StripedStats();
    next.stripes.put(Thread.currentThread().threadId(), sum.successor());
    return next;
  }

  void addTo(StatementStats sum) {
    stripes.values().forEach(stripe -> stripe.addTo(sum));
  }

  long weight() {
    return stripes.values().stream().mapToLong(StatementStats::weight).sum();
  }
}

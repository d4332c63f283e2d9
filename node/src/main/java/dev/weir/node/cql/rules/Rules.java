package dev.weir.node.cql.rules;

import dev.weir.messages.Ticker;
import dev.weir.node.cql.routing.Ring;
import dev.weir.node.cql.statements.Partition;
import dev.weir.node.cql.statements.Shape;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The rules in force at one endpoint. Thread-safe; a request takes no lock here. */
public final class Rules {

  private final Ring ring;
  private final InstantSource wall;
  private final Ticker ticker;
  private final Map<String, ActiveRule> active = new TreeMap<>();
  private volatile RuleIndex index = new RuleIndex(List.of());
  private volatile boolean reusing;
  private long indexedNanos;
  private int rank;
  private int endpoints = 1;

  public Rules(Ring ring, InstantSource wall, Ticker ticker) {
    this.ring = ring;
    this.wall = wall;
    this.ticker = ticker;
  }

  /** Replaces all rules. Of those with one id, the last that has not ended counts. */
  public synchronized void set(List<Rule> rules) {
    Instant now = wall.instant();
    Map<String, Rule> wanted = new HashMap<>();
    rules.stream().filter(rule -> !rule.hasEnded(now)).forEach(rule -> wanted.put(rule.id(), rule));
    List<ActiveRule> removed =
        active.values().stream().filter(each -> !wanted.containsKey(each.id())).toList();
    active.keySet().retainAll(wanted.keySet());
    wanted.forEach((id, rule) ->
        active.computeIfAbsent(id, _ -> new ActiveRule(rule, new Places(ticker))).rule = rule);
    resize();
    // Writes are noted from before the first read with max-age until after the last.
    boolean ages =
        wanted.values().stream()
            .anyMatch(rule -> rule.action() instanceof Action.MaxAge && !rule.dryRun());
    reusing |= ages;
    reindex();
    reusing = ages;
    removed.forEach(each -> each.places.resize(Integer.MAX_VALUE));
  }

  /**
   * Ends rules and waits, and follows the schema. Call it several times a second.
   *
   * @param ownRank this node's position among the region's serving endpoints, from 0
   */
  public synchronized void tick(int ownRank, int servingEndpoints) {
    rank = ownRank;
    endpoints = servingEndpoints;
    Instant now = wall.instant();
    if (active.values().stream().anyMatch(each -> each.rule.hasEnded(now))) {
      set(active.values().stream().map(each -> each.rule).toList());
    } else if (ticker.nanos() - indexedNanos > TimeUnit.SECONDS.toNanos(1)) {
      reindex();
    }
    resize();
  }

  private void reindex() {
    indexedNanos = ticker.nanos();
    index =
        new RuleIndex(
            active.values().stream()
                .map(each ->
                    new RuleIndex.Entry(each, each.rule.target(), each.rule.target().token(ring)))
                .toList());
  }

  /** The endpoints divide each limit. Each keeps one place, or its drivers would starve. */
  private void resize() {
    for (ActiveRule each : active.values()) {
      if (each.rule.action() instanceof Action.Limit(int most)) {
        each.places.resize(Math.max(1, most / endpoints + (rank < most % endpoints ? 1 : 0)));
      }
    }
  }

  public boolean isEmpty() {
    return index.entries().isEmpty();
  }

  /** Whether any read may get an earlier query's answer. */
  public boolean isReusing() {
    return reusing;
  }

  /** Whether {@link #judge} looks at this statement's partitions. */
  public boolean needsPartitions(Shape shape) {
    return index.needsPartitions(shape);
  }

  /**
   * Finds a request's rules.
   *
   * @param counted false if another node of this region has counted the request
   */
  public Ruling judge(
      Shape shape, List<Partition> partitions, List<String> callerNames, boolean counted) {
    List<ActiveRule> found = index.find(shape, partitions, callerNames);
    if (found.isEmpty() || shape.isOnSystemTables()) {
      return Ruling.NONE;
    }
    if (counted) {
      found.forEach(each -> each.matched.increment());
    }
    found.removeIf(each -> each.rule.dryRun());
    return Ruling.of(found);
  }

  /**
   * Says why a target would fit no statement: its table is unknown, or its partition has the wrong
   * types.
   */
  public Optional<String> problemOf(Target target) {
    return target.problem(ring);
  }

  /** Returns the rules in force, sorted by id. */
  public List<Rule> inForce() {
    return index.entries().stream().map(entry -> entry.active().rule).toList();
  }

  /** Like {@link #inForce}, with their counts. */
  public List<RuleCounts> report() {
    return index.entries().stream().map(entry -> entry.active().counts(ring)).toList();
  }
}

package dev.weir.node.ownership.route;

import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * Decides which keys are worth a hop to their owner. A crowd on an expensive partition has a low
 * rate, so unanswered requests count too. Thread-safe; one thread calls {@link #tick}.
 */
public final class HotKeys {

  static final int HOT_PER_SECOND = 500;
  static final int HOT_UNANSWERED = 32;

  /** Admission control does not see a forwarded key, so this many requests keep it hot. */
  static final int STILL_UNANSWERED = 4;

  static final Duration COOLING = Duration.ofSeconds(2);
  static final int MAX_KEYS = 1_024;

  private final LongPredicate held;
  private final LongPredicate alone;
  private final Ticker ticker;
  private final TopChannels rates;

  /** The in-flight limit bounds it. */
  private final Map<Long, Integer> unanswered = new ConcurrentHashMap<>();

  /** When each hot key was last seen busy. */
  private final Map<Long, Long> hot = new ConcurrentHashMap<>();

  /**
   * Creates an empty set.
   *
   * @param held whether admission control holds a key back, which makes it hot
   * @param alone whether admission control sees no other key
   */
  public HotKeys(LongPredicate held, LongPredicate alone, Ticker ticker) {
    this.alone = alone;
    this.held = held;
    this.ticker = ticker;
    this.rates = new TopChannels(ticker);
  }

  /** Counts requests until {@link #end}, and returns whether their key is hot. */
  boolean start(long key, int requests) {
    rates.add(key);
    int count = unanswered.merge(key, requests, Integer::sum);
    if (isHot(key)) {
      return true;
    }
    boolean heats =
        (count >= HOT_UNANSWERED || isFrequent(key) || held.test(key)) && hot.size() < MAX_KEYS;
    if (heats) {
      hot.put(key, ticker.nanos());
    }
    return heats;
  }

  boolean isHot(long key) {
    return hot.containsKey(key);
  }

  void end(long key, int requests) {
    unanswered.computeIfPresent(key, (_, count) -> count == requests ? null : count - requests);
  }

  /** Whether this node has requests beside a hot key's, for its database or for an owner. */
  boolean hasBystanders(long key) {
    return hot.size() > 1 || !alone.test(key);
  }

  private boolean isFrequent(long key) {
    return rates.perSecond(key) >= HOT_PER_SECOND;
  }

  /** Lets calm keys cool. */
  public void tick() {
    rates.tick();
    hot.forEach((key, busyNanos) -> {
      if (unanswered.getOrDefault(key, 0) >= STILL_UNANSWERED || isFrequent(key)) {
        hot.put(key, ticker.nanos());
      } else if (ticker.nanos() - busyNanos > COOLING.toNanos()) {
        hot.remove(key);
      }
    });
  }
}

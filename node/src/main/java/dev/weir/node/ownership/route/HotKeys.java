package dev.weir.node.ownership.route;

import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which CQL requests are worth forwarding to the Weir node that owns their partition's key.
 * Frequent or concurrent reads are, because they coalesce there. A write would only depend on one
 * more node, so it is forwarded only while its partition is throttled. Thread-safe; one thread
 * calls {@link #tick}.
 */
public final class HotKeys {

  /** Tells whether this node's admission control throttles a key's reads, or its writes. */
  public interface Throttling {
    boolean test(long key, boolean writes);
  }

  static final int HOT_PER_SECOND = 500;
  static final int HOT_UNANSWERED = 32;

  /** Admission control does not see a forwarded key, so this many requests keep it hot. */
  static final int STILL_UNANSWERED = 4;

  static final Duration COOLING = Duration.ofSeconds(2);
  static final int MAX_KEYS = 1_024;

  private final Throttling throttling;
  private final Ticker ticker;
  private final TopChannels rates;

  /** The unanswered reads of each key. The node's in-flight limit bounds the map. */
  private final Map<Long, Integer> unanswered = new ConcurrentHashMap<>();

  /** When each hot key was last seen busy. */
  private final Map<Long, Long> hot = new ConcurrentHashMap<>();

  /** When each key was last seen throttled, here or at its owner. */
  private final Map<Long, Long> throttled = new ConcurrentHashMap<>();

  /**
   * Creates an empty set.
   *
   * @param throttling whether admission control throttles a key, which makes it hot
   */
  public HotKeys(Throttling throttling, Ticker ticker) {
    this.throttling = throttling;
    this.ticker = ticker;
    this.rates = new TopChannels(ticker);
  }

  /** Counts reads until {@link #end}, and returns whether their key is hot. */
  boolean start(long key, int requests) {
    rates.add(key);
    int count = unanswered.merge(key, requests, Integer::sum);
    if (isHot(key)) {
      return true;
    }
    boolean heats =
        (count >= HOT_UNANSWERED || isFrequent(key) || throttling.test(key, false))
            && hot.size() < MAX_KEYS;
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

  boolean isThrottledHere(long key, boolean writes) {
    return throttling.test(key, writes);
  }

  /** Whether the key's writes go to its owner. */
  boolean isThrottled(long key) {
    if (isThrottledHere(key, true)) {
      onThrottled(key);
    }
    return throttled.containsKey(key);
  }

  void onThrottled(long key) {
    if (throttled.replace(key, ticker.nanos()) == null && throttled.size() < MAX_KEYS) {
      throttled.put(key, ticker.nanos());
    }
  }

  private boolean isFrequent(long key) {
    return rates.perSecond(key) >= HOT_PER_SECOND;
  }

  /** Forgets the keys that have not been busy or throttled for {@link #COOLING}. */
  public void tick() {
    rates.tick();
    throttled.values().removeIf(seenNanos -> ticker.nanos() - seenNanos > COOLING.toNanos());
    hot.forEach((key, busyNanos) -> {
      if (unanswered.getOrDefault(key, 0) >= STILL_UNANSWERED || isFrequent(key)) {
        hot.put(key, ticker.nanos());
      } else if (ticker.nanos() - busyNanos > COOLING.toNanos()) {
        hot.remove(key);
      }
    });
  }
}

package dev.weir.client;

import dev.weir.client.ids.HybridClock;
import dev.weir.messages.Degraded;
import dev.weir.messages.Ticker;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.topology.ChannelId;
import dev.weir.topology.ChannelRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A session's tokens by channel, which give it monotonic reads. A session token names a node and a
 * time (its sequence), and marks how recent a response was. A query that starts after all of a
 * channel's tokens sees everything the session has seen there.
 *
 * <p>Responses can overtake each other. So a response's token replaces only the tokens known when
 * its request was sent:
 *
 * <ol>
 *   <li>Read 1 is sent with token A.
 *   <li>Read 2 is sent with token A.
 *   <li>Read 2 returns token B, which replaces A.
 *   <li>Read 1 returns token C, which may be older than B. B stays, because read 1 did not know it.
 * </ol>
 *
 * <p>Holds {@value #MAX_CHANNELS} channels. Tokens of the least recently used channel move to its
 * hash range, and then apply to every channel in that range. One node owns a range, so the range
 * needs few tokens.
 *
 * <p>Thread-safe. The lock covers only the maps.
 */
final class SessionTokenStore {

  static final int MAX_CHANNELS = 1_024;

  private final Ticker ticker;
  private final int maxChannels;
  private final Object lock = new Object();

  // In access order. Guarded by {@code lock}.
  private final Map<ChannelId, TimedTokens> channels = new LinkedHashMap<>(16, 0.75f, true);

  /** Tokens of evicted channels, by range index. */
  private final Map<Integer, TimedTokens> ranges = new HashMap<>();

  private TimedTokens resumed;

  /** The highest sequence that a lower one has replaced, or 0. Written under {@code lock}. */
  private volatile long replacedMicros;

  /** Starts with tokens that count as just received. */
  SessionTokenStore(Ticker ticker, Tokens seen) {
    this(ticker, seen, MAX_CHANNELS);
  }

  SessionTokenStore(Ticker ticker, Tokens seen, int maxChannels) {
    this(ticker, TimedTokens.of(seen, ticker.nanos()), 0, maxChannels);
  }

  /**
   * Starts with the tokens of a resumed session.
   *
   * @param resumed applies to all channels
   */
  SessionTokenStore(Ticker ticker, TimedTokens resumed, long replacedMicros, int maxChannels) {
    this.ticker = ticker;
    this.maxChannels = maxChannels;
    this.resumed = resumed;
    this.replacedMicros = replacedMicros;
  }

  /** The tokens to send with a read of the channel. */
  Tokens of(ChannelId channel) {
    long nowNanos = ticker.nanos();
    synchronized (lock) {
      resumed = resumed.recent(nowNanos);
      TimedTokens seen = channels.getOrDefault(channel, TimedTokens.NONE).recent(nowNanos);
      if (seen.isEmpty()) {
        channels.remove(channel);
      } else {
        channels.put(channel, seen);
      }
      TimedTokens ofRange =
          ranges.isEmpty()
              ? TimedTokens.NONE
              : ranges.getOrDefault(rangeOf(channel), TimedTokens.NONE);
      return seen.and(ofRange.recent(nowNanos)).and(resumed).tokens();
    }
  }

  /**
   * Records a response.
   *
   * @param token the response's token
   * @param known the channel's tokens when the request was sent; the response is at least as new
   */
  void update(ChannelId channel, Token token, Tokens known) {
    long nowNanos = ticker.nanos();
    synchronized (lock) {
      for (Token replaced : known.listed()) {
        if (replaced.region() == token.region() && replaced.sequence() > token.sequence()) {
          replacedMicros = Math.max(replacedMicros, replaced.sequence());
        }
      }
      TimedTokens seen =
          channels
              .getOrDefault(channel, TimedTokens.NONE)
              .without(token.region(), known)
              .and(token, nowNanos)
              .recent(nowNanos);
      channels.put(channel, seen);
      if (channels.size() > maxChannels) {
        Iterator<Map.Entry<ChannelId, TimedTokens>> byUse = channels.entrySet().iterator();
        Map.Entry<ChannelId, TimedTokens> eldest = byUse.next();
        ranges.merge(
            rangeOf(eldest.getKey()),
            eldest.getValue(),
            (former, latter) -> former.and(latter).recent(nowNanos));
        byUse.remove();
      }
    }
  }

  /**
   * Extends an answer's warning of missing writes (its degraded mark) to writes whose tokens were
   * replaced. A node takes the mark's time from the request's tokens, which can be too early:
   *
   * <ol>
   *   <li>Node A acknowledges a write with a token of time 18 s.
   *   <li>Node B, whose clock is behind, answers a read. Its token, of time 9 s, replaces A's.
   *   <li>Another region lacks the write, but declares only writes before 9 s missing.
   * </ol>
   *
   * <p>Keeping A's token is unsafe: as the region's highest it would outlive those of later writes.
   */
  Degraded widen(Degraded mark) {
    return mark.reason() == Degraded.Reason.OTHER_REGION && mark.beforeMicros() <= replacedMicros
        ? new Degraded(mark.reason(), mark.region(), replacedMicros + 1)
        : mark;
  }

  private static int rangeOf(ChannelId channel) {
    return ChannelRange.indexOf(channel, ChannelRange.DEFAULT_COUNT);
  }

  /** The tokens of all channels together. */
  Tokens ofAll() {
    return all(ticker.nanos()).tokens();
  }

  /** Exports all tokens, to resume the session in another process. */
  SerializedSession serialize(HybridClock clock) {
    long nowNanos = ticker.nanos();
    TimedTokens all = all(nowNanos).withLastAtEnd();
    long replaced = replacedMicros;
    boolean widens = all.listed().stream().anyMatch(each -> each.token().sequence() < replaced);
    if (widens) {
      all = all.withSpaceForOne();
    }
    // Round up, so that ids generated there sort after the messages read here.
    long last = clock.lastMicros();
    long clockMicros = last == 0 ? 0 : ObservedClock.endOfMilli(last);
    long moreMicros =
        all.more()
            ? clock.latestMicros() - TimeUnit.NANOSECONDS.toMicros(nowNanos - all.moreNanos())
            : clockMicros;
    return new SerializedSession(
        all.tokens(), clockMicros, Math.min(moreMicros, clockMicros), widens ? replaced : 0);
  }

  private TimedTokens all(long nowNanos) {
    List<TimedTokens> each = new ArrayList<>();
    synchronized (lock) {
      each.add(resumed);
      each.addAll(ranges.values());
      each.addAll(channels.values());
    }
    TimedTokens all = TimedTokens.NONE;
    for (TimedTokens one : each) {
      all = all.and(one.recent(nowNanos));
    }
    return all.recent(nowNanos);
  }

  /** The number of channels with their own entry. */
  int size() {
    synchronized (lock) {
      return channels.size();
    }
  }
}

package dev.weir.client;

import dev.weir.client.ids.Grant;
import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Advances the client's hybrid clock from responses and resumed sessions, so that a write sorts
 * after everything read before it. The event loop observes responses; the other methods are
 * thread-safe.
 *
 * <p>A node's clock is ignored if it alone is far ahead, because the other nodes would reject the
 * client's writes. A message's timestamp is ignored if it is further ahead than nodes accept. One
 * import with a wrong timestamp would otherwise shift all later writes of its readers.
 */
final class ObservedClock {

  private static final long MICROS_PER_MILLI = TimeUnit.MILLISECONDS.toMicros(1);

  /** The latest writable time, well below any overflow. */
  private static final Instant END_OF_TIME = MessageId.MAX.time();

  /** Nodes accept timestamps up to this far in the future. */
  private static final long MAX_DRIFT_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** A node that agrees with the local clock outweighs far-ahead nodes for this long. */
  private static final long AGREEMENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * If only far-ahead nodes respond for this long, enough to reach all, the local clock is wrong.
   */
  private static final long CONSENSUS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final HybridClock clock;
  private final CorrectedWallClock wall;
  private final Ticker ticker;
  private final AtomicLong seenMicros = new AtomicLong();
  private final AtomicLong readId = new AtomicLong(Long.MIN_VALUE);

  /** The maximum over trusted nodes, so that one slow clock cannot make messages look too new. */
  private volatile long latestNodeMicros;

  private boolean anyAgreed;
  private long agreedNanos;

  /** Since when every response has been far ahead of the local clock. */
  private OptionalLong farSinceNanos = OptionalLong.empty();

  /** The last fully observed list. Coalesced reads return the same list many times. */
  private List<Message> observed = List.of();

  /**
   * Creates the observer.
   *
   * @param wall the wall clock behind {@code clock}, which receives the nodes' time
   */
  ObservedClock(HybridClock clock, CorrectedWallClock wall, Ticker ticker) {
    this.ticker = ticker;
    this.clock = clock;
    this.wall = wall;
  }

  /**
   * The latest observed time in microseconds since 1970, or 0, for a node that generates an id.
   * Never a whole millisecond, because a node reads that as the millisecond's end.
   */
  long seenMicros() {
    long seen = seenMicros.get();
    return seen > 0 && seen % MICROS_PER_MILLI == 0 ? seen + 1 : seen;
  }

  /**
   * Converts ticker time to node time. A follower that believed a node far ahead would take recent
   * ids for settled, and miss the messages that arrive late.
   */
  long nodesMillis(long ticksNanos) {
    long agoMicros = TimeUnit.NANOSECONDS.toMicros(ticker.nanos() - ticksNanos);
    long trustedMillis = TimeUnit.MICROSECONDS.toMillis(clock.latestMicros() - agoMicros);
    return Math.min(wall.nodesMillis(ticksNanos), trustedMillis);
  }

  /** The highest observed id, or {@code Long.MIN_VALUE}. */
  long readId() {
    return readId.get();
  }

  /** The last microsecond of a millisecond. Ids generated after it sort after that millisecond. */
  static long endOfMilli(long micros) {
    return micros / MICROS_PER_MILLI * MICROS_PER_MILLI + MICROS_PER_MILLI - 1;
  }

  /**
   * Observes the clock of a resumed session, so that new writes sort after its earlier ones. A time
   * too far ahead is ignored. Earlier sessions do not raise that bound, or forged tokens could each
   * add a minute, until the nodes reject all writes.
   */
  void resumeFrom(long micros) {
    advanceUnlessFarAhead(micros, Math.max(clock.wallMicros(), latestNodeMicros));
  }

  /**
   * Rejects a lease that starts too far ahead, because its holder could not write until then.
   *
   * @throws WeirException {@code UNAVAILABLE} if the granting node's clock is wrong
   */
  Grant requireNotFarAhead(Grant grant) {
    if (isFarAhead(grant.lease().fromMicros())) {
      throw new WeirException(ErrorCode.UNAVAILABLE, "the worker lease starts in the future");
    }
    return grant;
  }

  /** Whether a time is further ahead of the client's clock than nodes accept. */
  boolean isFarAhead(long micros) {
    return micros - clock.latestMicros() > MAX_DRIFT_MICROS;
  }

  /** Follows a node's clock if it is plausible. Returns the time to check its messages against. */
  private long observeNodeClock(long nodeMicros) {
    long localMicros = clock.wallMicros();
    long nowNanos = ticker.nanos();
    if (nodeMicros - localMicros <= MAX_DRIFT_MICROS) {
      anyAgreed = true;
      agreedNanos = nowNanos;
      farSinceNanos = OptionalLong.empty();
    } else if (anyAgreed && nowNanos - agreedNanos < AGREEMENT_NANOS) {
      return localMicros;
    } else if (farSinceNanos.isEmpty()) {
      farSinceNanos = OptionalLong.of(nowNanos);
    }
    if (farSinceNanos.isEmpty() || nowNanos - farSinceNanos.getAsLong() >= CONSENSUS_NANOS) {
      advance(nodeMicros);
      latestNodeMicros = Math.max(latestNodeMicros, nodeMicros);
    }
    return Math.max(nodeMicros, latestNodeMicros);
  }

  void observe(ResponseFrame frame) {
    long nodes = frame.clockMicros();
    if (nodes < 0 || nodes > MessageId.MAX.unixMicros()) {
      return;
    }
    wall.update(nodes);
    long now = observeNodeClock(nodes);
    Reply reply = frame.reply();
    if (reply instanceof Reply.Named named) {
      observe(named.id(), now);
    } else if (reply instanceof Reply.Answered answered) {
      if (answered.answer() instanceof Page page) {
        observe(page.messages(), now);
      } else if (answered.answer() instanceof Found found) {
        found.message().ifPresent(message -> observe(message, now));
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // equals() would cost more than observing again.
  private void observe(List<Message> messages, long now) {
    if (messages != observed) {
      boolean all = true;
      for (Message message : messages) {
        all &= observe(message, now);
      }
      observed = all ? messages : List.of();
    }
  }

  /** Returns false if a timestamp was too far ahead to observe. */
  private boolean observe(Message message, long now) {
    boolean seen = observe(message.id(), now);
    Optional<Instant> edited = message.editedAt();
    if (edited.isPresent()
        && edited.get().isAfter(Instant.EPOCH)
        && edited.get().isBefore(END_OF_TIME)) {
      seen &= advanceUnlessFarAhead(ChronoUnit.MICROS.between(Instant.EPOCH, edited.get()), now);
    }
    return seen;
  }

  private boolean observe(MessageId id, long now) {
    if (!advanceUnlessFarAhead(id.unixMicros(), now)) {
      return false;
    }
    if (id.value() > readId.get()) {
      readId.accumulateAndGet(id.value(), Math::max);
      clock.observeRead(id);
    }
    return true;
  }

  private boolean advanceUnlessFarAhead(long micros, long now) {
    boolean near = micros - now <= MAX_DRIFT_MICROS;
    if (near) {
      advance(micros);
    }
    return near;
  }

  private void advance(long micros) {
    if (micros > seenMicros.get()) {
      seenMicros.accumulateAndGet(micros, Math::max);
      clock.observe(micros);
    }
  }
}

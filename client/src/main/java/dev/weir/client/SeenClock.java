package dev.weir.client;

import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.HybridClock;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.messages.WorkerGrant;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the client's clock from running behind what answers show, so that what is written after
 * something was read sorts after it; nor behind the clock of a process whose sessions go on here.
 * Safe for any thread.
 *
 * <p>Every answer's clock counts, unless it is far ahead of the machine's and {@link FarClocks}
 * finds the node's clock wrong: the client could write nothing at the other nodes. What a message
 * shows counts unless it lies further ahead of the nodes' clocks than nodes accept from any writer:
 * one message imported with a wrong date would otherwise date every later write of its readers.
 */
final class SeenClock {

  private static final long MICROS_PER_MILLI = TimeUnit.MILLISECONDS.toMicros(1);

  /** Beyond it nothing can be written; far enough before what overflows. */
  private static final Instant END_OF_TIME = MessageId.MAX.time();

  private final HybridClock clock;
  private final CorrectedWall wall;
  private final Ticker ticker;
  private final FarClocks far = new FarClocks();
  private final AtomicLong seenMicros = new AtomicLong();
  private final AtomicLong readId = new AtomicLong(Long.MIN_VALUE);

  /** The latest time of any node whose clock counts: a node that is behind hides no message. */
  private long latestNodeMicros;

  /** The latest messages of which nothing remains to be seen: many readers get the same ones. */
  private List<Message> observed = List.of();

  /**
   * Nothing is seen yet.
   *
   * @param wall the clock's, which learns the nodes' time
   */
  SeenClock(HybridClock clock, CorrectedWall wall, Ticker ticker) {
    this.ticker = ticker;
    this.clock = clock;
    this.wall = wall;
  }

  /**
   * For a node that names a message: the latest time that any answer showed, in microseconds since
   * 1970; 0 before the first. Never a whole millisecond, which a node reads as its end.
   */
  long seenMicros() {
    long seen = seenMicros.get();
    return seen > 0 && seen % MICROS_PER_MILLI == 0 ? seen + 1 : seen;
  }

  /** The greatest id that any answer showed; below all ids before the first. */
  long readId() {
    return readId.get();
  }

  /** The last microsecond of a time's millisecond: whatever is named after it is greater. */
  static long endOfMilli(long micros) {
    return micros / MICROS_PER_MILLI * MICROS_PER_MILLI + MICROS_PER_MILLI - 1;
  }

  /**
   * A session goes on here, of a client whose clock had given or seen this time: what is written
   * now comes after what was written there. Counts as what a message shows.
   */
  void goOnFrom(long micros) {
    seeUnlessFarAhead(micros, clock.latestMicros());
  }

  /**
   * A lease, unless it begins further ahead than nodes accept what writers date: a client that held
   * it could write nothing until then.
   *
   * @throws WeirException {@code UNAVAILABLE}: the clock of the node that gave it is wrong
   */
  WorkerGrant near(WorkerGrant grant) {
    if (isFarAhead(grant.lease().fromMicros())) {
      throw new WeirException(ErrorCode.UNAVAILABLE, "a lease that begins in the future");
    }
    return grant;
  }

  /** Whether a time lies further ahead of the client's than nodes accept from writers. */
  boolean isFarAhead(long micros) {
    return micros - clock.latestMicros() > FarClocks.NEAR_MICROS;
  }

  void observe(ResponseFrame frame) {
    long nodes = frame.clockMicros();
    if (nodes < 0 || nodes > MessageId.MAX.unixMicros()) {
      return;
    }
    wall.heard(nodes);
    long own = clock.wallMicros();
    FarClocks.Verdict verdict = far.heard(nodes - own, ticker.nanos());
    if (verdict == FarClocks.Verdict.RIGHT) {
      see(nodes);
      latestNodeMicros = Math.max(latestNodeMicros, nodes);
    }
    long now = verdict == FarClocks.Verdict.AHEAD ? own : Math.max(nodes, latestNodeMicros);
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

  @SuppressWarnings("ReferenceEquality") // Comparing them would take longer than looking at them.
  private void observe(List<Message> messages, long now) {
    if (messages != observed) {
      boolean all = true;
      for (Message message : messages) {
        all &= observe(message, now);
      }
      observed = all ? messages : List.of();
    }
  }

  /** Whether nothing was too far ahead to be seen yet. */
  private boolean observe(Message message, long now) {
    boolean seen = observe(message.id(), now);
    Optional<Instant> edited = message.editedAt();
    if (edited.isPresent()
        && edited.get().isAfter(Instant.EPOCH)
        && edited.get().isBefore(END_OF_TIME)) {
      seen &= seeUnlessFarAhead(ChronoUnit.MICROS.between(Instant.EPOCH, edited.get()), now);
    }
    return seen;
  }

  private boolean observe(MessageId id, long now) {
    if (!seeUnlessFarAhead(id.unixMicros(), now)) {
      return false;
    }
    if (id.value() > readId.get()) {
      readId.accumulateAndGet(id.value(), Math::max);
      clock.observeRead(id);
    }
    return true;
  }

  private boolean seeUnlessFarAhead(long micros, long now) {
    boolean near = micros - now <= FarClocks.NEAR_MICROS;
    if (near) {
      see(micros);
    }
    return near;
  }

  private void see(long micros) {
    if (micros > seenMicros.get()) {
      seenMicros.accumulateAndGet(micros, Math::max);
      clock.observe(micros);
    }
  }
}

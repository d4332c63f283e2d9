package dev.weir.client.ids;

import dev.weir.messages.Deadline;
import dev.weir.messages.MessageId;
import dev.weir.messages.Ticker;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Generates unique message ids without coordination. The process leases a worker number, which is a
 * field of the {@link MessageId}, or an eighth of that number's sequence values. Ids follow the
 * hybrid clock, so they sort after every message read before.
 *
 * <p>Two checks enforce the lease. First, every id's time lies within the lease period. This alone
 * keeps ids unique, despite wrong clocks or long pauses before sending. Second, generation stops
 * when the lease expires on the ticker, a monotonic clock. A wall clock that stopped or was set
 * back therefore cannot keep producing old ids.
 *
 * <p>One counter spans all leases of a process, so a new lease never repeats an id. Beyond 1,024
 * ids per millisecond, or 128 with an eighth, the generator advances the clock instead of waiting.
 */
public final class MessageNamer {

  private static final int SEQUENCE_BITS = 10;
  private static final int HALF_BITS = SEQUENCE_BITS - 1;
  private static final int EIGHTH_BITS = SEQUENCE_BITS - 3;
  private static final long MICROS_PER_MILLI = TimeUnit.MILLISECONDS.toMicros(1);

  private record Held(WorkerLease lease, Deadline end) {}

  private final HybridClock clock;
  private final Ticker ticker;

  /** Guards the fields below, because lease and counter must change together. */
  private final Object lock = new Object();

  /** The number of low sequence bits that this generator counts in. */
  private int countedBits = SEQUENCE_BITS;

  private int firstSequence;

  /** The eighth of the latest lease; empty for a whole number. */
  private OptionalInt eighth = OptionalInt.empty();

  /** The generator with the other half of the sequence and the same leases. */
  private @Nullable MessageNamer other;

  /** The counter: milliseconds since 1970 in the high bits, the sequence in the low bits. */
  private long last = -1;

  private @Nullable Held held;
  private boolean retired;

  /** Creates a generator without a lease. */
  public MessageNamer(HybridClock clock, Ticker ticker) {
    this.clock = clock;
    this.ticker = ticker;
  }

  /**
   * Creates a second generator with another clock and the same leases. Each gets half of the 1,024
   * ids per millisecond, so they never collide. Call it once, before the first lease.
   */
  public MessageNamer split(HybridClock othersClock) {
    synchronized (lock) {
      if (other != null || held != null || countedBits != SEQUENCE_BITS) {
        throw new IllegalStateException("call split() only once, before the first lease");
      }
      countedBits = HALF_BITS;
      other = new MessageNamer(othersClock, ticker);
      other.countedBits = HALF_BITS;
      other.firstSequence = 1 << HALF_BITS;
      return other;
    }
  }

  /**
   * Switches to a lease of a whole number.
   *
   * @param end the lease's expiry on the ticker
   */
  public void hold(WorkerLease lease, Deadline end) {
    hold(lease, OptionalInt.empty(), end);
  }

  /** Switches to a lease. Only a generator that is not {@linkplain #split split} takes eighths. */
  void hold(WorkerLease lease, OptionalInt newEighth, Deadline end) {
    synchronized (lock) {
      if (retired) {
        return;
      }
      if (!newEighth.equals(eighth)) {
        countIn(newEighth);
      }
      // Round up, so that the next id's millisecond starts within the lease.
      clock.observe(lease.fromMicros() + MICROS_PER_MILLI - 1);
      if (held != null && !sameNumber(held.lease, lease)) {
        // Ids of one millisecond sort by worker number, so skip to the next millisecond.
        last = endOfMilli();
      }
      held = new Held(lease, end);
      if (other != null) {
        other.hold(lease, end);
      }
    }
  }

  /** Moves the counter to another part of the sequence, where it starts at the next millisecond. */
  private void countIn(OptionalInt newEighth) {
    if (countedBits == HALF_BITS) {
      throw new IllegalStateException("a split generator needs a whole worker number");
    }
    long millis = last >> countedBits;
    eighth = newEighth;
    countedBits = eighth.isPresent() ? EIGHTH_BITS : SEQUENCE_BITS;
    firstSequence = eighth.orElse(0) << EIGHTH_BITS;
    last = millis << countedBits;
    last = endOfMilli();
  }

  /**
   * Stops generating ids permanently, and ignores later leases.
   *
   * @return the unused period, which can be released; empty if there is none
   */
  public Optional<WorkerLease> retire() {
    synchronized (lock) {
      Optional<WorkerLease> rest = lease().flatMap(this::unused);
      Optional<WorkerLease> others = other == null ? rest : other.retire();
      retired = true;
      held = null;
      return rest.flatMap(own -> later(own, others));
    }
  }

  private Optional<WorkerLease> unused(WorkerLease lease) {
    long lastMillis = Math.max(last >> countedBits, lease.fromMicros() / MICROS_PER_MILLI - 1);
    long fromMicros = Math.max((lastMillis + 1) * MICROS_PER_MILLI, lease.fromMicros());
    return fromMicros < lease.untilMicros()
        ? Optional.of(
            new WorkerLease(lease.region(), lease.worker(), fromMicros, lease.untilMicros()))
        : Optional.empty();
  }

  /** The intersection of two periods with the same end. */
  private static Optional<WorkerLease> later(WorkerLease one, Optional<WorkerLease> other) {
    return other.map(rest -> rest.fromMicros() > one.fromMicros() ? rest : one);
  }

  private static boolean sameNumber(WorkerLease one, WorkerLease other) {
    return one.region() == other.region() && one.worker() == other.worker();
  }

  /** The current lease, unless it has expired on the ticker. */
  public Optional<WorkerLease> lease() {
    synchronized (lock) {
      return held == null || held.end.hasPassed(ticker)
          ? Optional.empty()
          : Optional.of(held.lease);
    }
  }

  /** The eighth of the latest lease, even after its end. Empty for a whole number. */
  public OptionalInt eighth() {
    synchronized (lock) {
      return eighth;
    }
  }

  /**
   * Returns a new id that sorts after everything the clock has observed. Empty if no lease covers
   * its time.
   */
  public Optional<MessageId> next() {
    synchronized (lock) {
      return lease().flatMap(this::next);
    }
  }

  private Optional<MessageId> next(WorkerLease lease) {
    long fresh = (clock.nextMicros() / MICROS_PER_MILLI) << countedBits;
    last = Math.max(fresh, last + 1);
    Optional<MessageId> name = idOf(lease);
    if (name.isPresent() && !clock.isAfterRead(name.get())) {
      // A message read in this millisecond has a higher worker number, so skip to the next one.
      last = endOfMilli() + 1;
      name = idOf(lease);
    }
    name.ifPresent(id -> clock.observe(id.unixMicros()));
    return name;
  }

  private long endOfMilli() {
    return last | ((1L << countedBits) - 1);
  }

  /** The counter's id, if the lease covers it. */
  private Optional<MessageId> idOf(WorkerLease lease) {
    long millis = last >> countedBits;
    long micros = millis * MICROS_PER_MILLI;
    if (micros < lease.fromMicros() || micros >= lease.untilMicros()) {
      return Optional.empty();
    }
    int sequence = firstSequence + (int) (last & ((1L << countedBits) - 1));
    return Optional.of(MessageId.of(millis, lease.region(), lease.worker(), sequence));
  }
}

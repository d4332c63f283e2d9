package dev.weir.messages;

import java.time.Instant;

/**
 * A time-ordered 64-bit message id in the style of Discord's snowflakes.
 *
 * <pre>
 *  63                                        22 21   19 18        10 9          0
 * ┌────────────────────────────────────────────┬───────┬────────────┬────────────┐
 * │ ms since 2015-01-01T00:00Z (signed)        │region │   worker   │  sequence  │
 * └────────────────────────────────────────────┴───────┴────────────┴────────────┘
 * </pre>
 *
 * <p>The worker number keeps ids unique: the generating process {@linkplain WorkerLease leases} it.
 *
 * <p>Messages older than 2015 have negative ids; ids compare as signed numbers. Valid ids date from
 * 1970 or later, because the id's time is also the write timestamp.
 */
public record MessageId(long value) implements Comparable<MessageId> {

  /** 2015-01-01T00:00Z in milliseconds of the Unix epoch. */
  public static final long EPOCH_MILLIS = 1_420_070_400_000L;

  /** Regions are numbered 0 to 7. */
  public static final int MAX_REGION = 7;

  /** Workers of a region are numbered 0 to 511. */
  public static final int MAX_WORKER = 511;

  /** The worker number of imported messages, in region 0. It is never leased. */
  public static final int IMPORT_WORKER = MAX_WORKER;

  /** A worker generates up to 1,024 ids per millisecond. */
  public static final int MAX_SEQUENCE = 1_023;

  /** The lowest valid id, at 1970-01-01T00:00Z. */
  public static final MessageId MIN = new MessageId(-EPOCH_MILLIS << 22);

  /** The highest id. */
  public static final MessageId MAX = new MessageId(Long.MAX_VALUE);

  private static final int TIME_SHIFT = 22;
  private static final int REGION_SHIFT = 19;
  private static final int WORKER_SHIFT = 10;

  /**
   * Builds an id from its parts.
   *
   * @param unixMillis milliseconds since 1970-01-01T00:00Z, 0 or more
   * @throws IllegalArgumentException if a part is out of range
   */
  public static MessageId of(long unixMillis, int region, int worker, int sequence) {
    requireWithin("region", region, MAX_REGION);
    requireWithin("worker", worker, MAX_WORKER);
    requireWithin("sequence", sequence, MAX_SEQUENCE);
    return new MessageId(
        floor(unixMillis).value
            | ((long) region << REGION_SHIFT)
            | ((long) worker << WORKER_SHIFT)
            | sequence);
  }

  /** Returns the lowest id of a millisecond. All earlier messages sort below it. */
  public static MessageId floor(long unixMillis) {
    long sinceEpoch = unixMillis - EPOCH_MILLIS;
    if (unixMillis < 0 || sinceEpoch > Long.MAX_VALUE >> TIME_SHIFT) {
      throw new IllegalArgumentException(
          "time %d ms is not within 1970 and 2084".formatted(unixMillis));
    }
    return new MessageId(sinceEpoch << TIME_SHIFT);
  }

  /** The id's time in milliseconds since 1970-01-01T00:00Z. */
  public long unixMillis() {
    return (value >> TIME_SHIFT) + EPOCH_MILLIS;
  }

  /** The write timestamp of the message's append, in microseconds since 1970. */
  public long unixMicros() {
    return unixMillis() * 1_000;
  }

  public Instant time() {
    return Instant.ofEpochMilli(unixMillis());
  }

  public int region() {
    return (int) (value >> REGION_SHIFT) & MAX_REGION;
  }

  public int worker() {
    return (int) (value >> WORKER_SHIFT) & MAX_WORKER;
  }

  public int sequence() {
    return (int) value & MAX_SEQUENCE;
  }

  /** Whether the id dates from 1970 or later. Stores reject other ids. */
  public boolean isValid() {
    return value >= MIN.value;
  }

  @Override
  public int compareTo(MessageId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }

  private static void requireWithin(String part, int number, int max) {
    if (number < 0 || number > max) {
      throw new IllegalArgumentException("%s %d is not within 0..%d".formatted(part, number, max));
    }
  }
}

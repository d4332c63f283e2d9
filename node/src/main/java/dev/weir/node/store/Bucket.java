package dev.weir.node.store;

import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;

/**
 * A ten-day period of a channel, stored as one partition. Buckets keep the partitions of old
 * channels small.
 *
 * @param number days since 2015-01-01, divided by ten and rounded down; negative before 2015
 */
record Bucket(int number) implements Comparable<Bucket> {

  static final long MILLIS = 10L * 24 * 60 * 60 * 1_000;

  private static final int TIME_SHIFT = 22;

  static Bucket of(long id) {
    return new Bucket((int) Math.floorDiv(id >> TIME_SHIFT, MILLIS));
  }

  static Bucket of(MessageId id) {
    return of(id.value());
  }

  /** The lowest id of the bucket. */
  long first() {
    return (number * MILLIS) << TIME_SHIFT;
  }

  /** The highest id of the bucket. */
  long last() {
    return (((number + 1) * MILLIS) << TIME_SHIFT) - 1;
  }

  /** When the next bucket begins, in milliseconds since 1970. */
  long endUnixMillis() {
    return (number + 1) * MILLIS + MessageId.EPOCH_MILLIS;
  }

  @Override
  public int compareTo(Bucket other) {
    return Integer.compare(number, other.number);
  }

  /** The partition key of the messages table. */
  record Key(ChannelId channel, Bucket bucket) {}

  /** An inclusive range of message ids within one bucket. */
  record Range(Bucket bucket, long low, long high) {

    /** The ids of one millisecond. Ranges are not split further. */
    static final long SMALLEST_SPAN = 1L << 22;

    boolean isEmpty() {
      return low > high;
    }

    /** Whether the range covers its whole bucket. */
    boolean isBucket() {
      return low == bucket.first() && high == bucket.last();
    }

    /** The number of ids in the range. */
    long span() {
      return high - low + 1;
    }

    Range from(long id) {
      return new Range(bucket, id, high);
    }

    Range upTo(long id) {
      return new Range(bucket, low, id);
    }
  }
}

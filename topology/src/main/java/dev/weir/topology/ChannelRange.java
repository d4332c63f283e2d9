package dev.weir.topology;

/**
 * One of {@code count} equal parts of the channel hash space. One Weir node per region owns a range
 * and coalesces its channels' reads. Ranges are unrelated to the database's token ranges.
 *
 * <p>A channel with hash {@code h} lies in range {@code ((h >>> 32) * count) >>> 32} (Lemire's
 * multiply-shift). For a power of two, these are the hash's top bits.
 *
 * @param index 0 to {@code count - 1}
 * @param count the number of ranges, 1 to {@value #MAX_COUNT}
 */
public record ChannelRange(int index, int count) {

  /** The default number of ranges. */
  public static final int DEFAULT_COUNT = 4_096;

  /** The maximum number of ranges. Such a table is still computed and sent in milliseconds. */
  public static final int MAX_COUNT = 65_536;

  public ChannelRange {
    if (count < 1 || count > MAX_COUNT) {
      throw new IllegalArgumentException("%d ranges: use 1 to %d".formatted(count, MAX_COUNT));
    }
    if (index < 0 || index >= count) {
      throw new IllegalArgumentException("range %d of %d does not exist".formatted(index, count));
    }
  }

  /** Returns the channel's range among {@code count} ranges. */
  public static ChannelRange of(ChannelId channel, int count) {
    return new ChannelRange(indexOf(channel, count), count);
  }

  /** As {@link #of}, but returns the index without allocating. */
  public static int indexOf(ChannelId channel, int count) {
    return (int) (((channel.hash() >>> 32) * count) >>> 32);
  }

  /** Whether the channel lies in this range. */
  public boolean contains(ChannelId channel) {
    return indexOf(channel, count) == index;
  }

  @Override
  public String toString() {
    return index + "/" + count;
  }
}

package dev.weir.node.store;

import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers each channel's newest bucket and its size, so that a read can prefetch that bucket or
 * skip the index. A wrong or evicted hint costs one read and never hides a message.
 *
 * <p>Future buckets are empty. A scan therefore needs no index if it starts in the current bucket
 * and ends or fills its page there. Shortly before a bucket boundary the index is always read,
 * because clocks may differ.
 *
 * <p>A channel without a hint tries the current bucket first if that sufficed for nearly all recent
 * such channels.
 */
final class NewestBucketHints {

  private static final int SLOTS = 1 << 16;
  private static final int ALL = 1 << 10;
  private static final int NEARLY_ALL = ALL * 9 / 10;
  private static final int MEMORY = 16;

  /**
   * The hint for a channel that has an index entry.
   *
   * @param messages a lower bound of the bucket's message count
   */
  private record Seen(ChannelId channel, Bucket bucket, int messages) {}

  private final AtomicReferenceArray<@Nullable Seen> slots = new AtomicReferenceArray<>(SLOTS);
  private final InstantSource wall;

  /** Moving share of first reads that the current bucket filled. Lost updates are harmless. */
  private volatile int busyShare;

  NewestBucketHints(InstantSource wall) {
    this.wall = wall;
  }

  /** The bucket that a newest-first scan probably reads first. */
  Bucket likely(ChannelId channel) {
    return find(channel).map(Seen::bucket).orElseGet(() -> at(wall.millis()));
  }

  /** The current bucket, if it probably satisfies the scan alone. */
  Optional<Bucket> only(BucketScan.Bounds bounds, int limit) {
    Optional<Seen> found = find(bounds.channel());
    Bucket present = at(wall.millis());
    if (found.isEmpty()) {
      return bounds.isWhole() && busyShare > NEARLY_ALL && isNewest(present)
          ? Optional.of(present)
          : Optional.empty();
    }
    Seen seen = found.get();
    boolean fills =
        bounds.from() == Long.MAX_VALUE && seen.bucket.equals(present) && seen.messages > limit;
    return bounds.from() >= present.first()
            && !bounds.range(present).isEmpty()
            && (fills || endsWithin(present, bounds))
            && isNewest(present)
        ? Optional.of(present)
        : Optional.empty();
  }

  /** Whether a scan that starts in or above the newest possible bucket needs no other. */
  static boolean endsWithin(Bucket newest, BucketScan.Bounds bounds) {
    return bounds.direction() == ScanDirection.UP || bounds.to() >= newest.first();
  }

  private boolean isNewest(Bucket present) {
    return at(wall.millis() + IndexedBucketCache.TRUSTED_AFTER_END.toMillis()).equals(present);
  }

  /** Records the newest bucket, and how many messages a scan saw there. */
  void recordScan(ChannelId channel, Bucket newest, int messages, int wanted) {
    if (find(channel).isEmpty()) {
      boolean busy = messages > wanted && newest.equals(at(wall.millis()));
      busyShare += ((busy ? ALL : 0) - busyShare) / MEMORY;
    }
    recordScan(channel, newest, messages);
  }

  private void recordScan(ChannelId channel, Bucket newest, int messages) {
    Seen now = new Seen(channel, newest, messages);
    int slot = slotOf(channel);
    if (!now.equals(slots.get(slot))) {
      slots.set(slot, now);
    }
  }

  /** Records the newest bucket according to the index. */
  void recordNewest(ChannelId channel, Bucket newest) {
    if (find(channel).filter(seen -> seen.bucket.equals(newest)).isEmpty()) {
      recordScan(channel, newest, 0);
    }
  }

  private Optional<Seen> find(ChannelId channel) {
    return Optional.ofNullable(slots.get(slotOf(channel)))
        .filter(seen -> seen.channel.equals(channel));
  }

  private static Bucket at(long unixMillis) {
    return Bucket.of(MessageId.floor(unixMillis));
  }

  private static int slotOf(ChannelId channel) {
    return (int) channel.hash() & (SLOTS - 1);
  }
}

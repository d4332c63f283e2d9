package dev.weir.node.copy;

import dev.weir.node.copy.state.CopyRecord;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Makes sure that every node knows of writes below a quorum before the first one is mirrored.
 *
 * <p>Such a write may be in the target while a quorum of the source lacks it. A repair would take
 * it for deleted. So it has to ask all replicas, but only in a copy that has such writes.
 * Thread-safe.
 */
final class WeakWrites {

  /**
   * The time from announcing writes below a quorum until every node knows of them. It covers the
   * change of the record, and the age of every node's poll.
   */
  private static final Duration NOTICE = ReadShifter.MAX_POLL_AGE.multipliedBy(2);

  private volatile boolean seen;
  private volatile boolean admitted;

  /** Whether a quorum of the source has every write that was mirrored up to now. */
  static boolean areAbsent(Lease lease) {
    return lease.isYoungerThan(ReadShifter.MAX_POLL_AGE)
        && lease.record().weakSinceMillis().isEmpty();
  }

  /** Notes a write below a quorum, and says whether it may be mirrored. */
  boolean admit() {
    seen = true;
    return admitted;
  }

  /** Notes that a node may mirror such writes without notice, as older versions do. */
  void assume() {
    seen = true;
  }

  /**
   * Follows the record, and returns the present one.
   *
   * @param delaysBackfill whether the backfill waits for this node, so that no repair can run
   * @param announce records that the copy has such writes
   */
  CopyRecord follow(
      CopyRecord found,
      boolean delaysBackfill,
      long nowMillis,
      UnaryOperator<CopyRecord> announce) {
    // Set before the read of seen, so that each write is refused or announced.
    admitted = delaysBackfill || isKnownToAll(found, nowMillis);
    CopyRecord record = seen && found.weakSinceMillis().isEmpty() ? announce.apply(found) : found;
    admitted = delaysBackfill || isKnownToAll(record, nowMillis);
    return record;
  }

  private static boolean isKnownToAll(CopyRecord record, long nowMillis) {
    return record.weakSinceMillis().filter(at -> nowMillis - at > NOTICE.toMillis()).isPresent();
  }
}

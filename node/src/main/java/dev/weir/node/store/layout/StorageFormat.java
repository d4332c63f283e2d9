package dev.weir.node.store.layout;

import java.util.Comparator;
import java.util.List;

/**
 * Which ids of a keyspace are stored in format 2.
 *
 * @param fromMillis the id time at which format 2 starts, in milliseconds since 1970
 * @param sinceCreation whether the keyspace was created in format 2. Every channel with older ids
 *     is then marked as such
 */
public record StorageFormat(long fromMillis, boolean sinceCreation) {

  /** A keyspace whose switch to format 2 is not committed. */
  public static final StorageFormat ONE = new StorageFormat(Long.MAX_VALUE, false);

  /** The format that a keyspace's committed changes give. The earliest one counts. */
  public static StorageFormat of(List<Change> committed) {
    return committed.stream()
        .min(Comparator.comparingLong(Change::fromMillis))
        .map(first -> new StorageFormat(first.fromMillis(), first.nonce() == Change.AT_CREATION))
        .orElse(ONE);
  }

  /** Whether the switch is committed. It may still lie ahead. */
  public boolean isSwitched() {
    return fromMillis != Long.MAX_VALUE;
  }

  /** Whether an id is stored in format 2. */
  public boolean covers(long id) {
    return Bucket.millisOf(id) >= fromMillis;
  }
}

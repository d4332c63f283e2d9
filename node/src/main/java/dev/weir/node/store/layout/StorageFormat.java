package dev.weir.node.store.layout;

/**
 * Which ids of a keyspace are stored in format 2.
 *
 * @param fromMillis the id time at which format 2 starts, in milliseconds since 1970
 * @param sinceCreation whether the keyspace was created in format 2. Every channel with older ids
 *     is then marked as such
 */
public record StorageFormat(long fromMillis, boolean sinceCreation) {

  /** All ids are stored in format 1. */
  public static final StorageFormat ONE = new StorageFormat(Long.MAX_VALUE, false);

  /** Whether format 2 has a start. It may still lie ahead. */
  public boolean isSwitched() {
    return fromMillis != Long.MAX_VALUE;
  }

  /** Whether an id is stored in format 2. */
  public boolean covers(long id) {
    return Bucket.millisOf(id) >= fromMillis;
  }
}

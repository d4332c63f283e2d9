package dev.weir.node.store.layout;

/**
 * A proposal: a new bucket starts at a time, and buckets have a given width from there on. For a
 * keyspace, it is the start of format 2, with {@link Width#UNBOUNDED}.
 *
 * @param fromMillis id time, in milliseconds since 1970
 * @param nonce tells equal proposals of two nodes apart, so that each has one proposer
 */
public record Change(long fromMillis, Width width, long nonce) {

  /** The nonce of the change with which a keyspace is created in format 2. No proposal has it. */
  public static final long AT_CREATION = 0;
}

package dev.weir.node.store;

/** The events that a store counts. The names are metric tags. */
public enum StoreEvent {
  /** A read of a channel's index partition. */
  INDEX_READ,
  /** A read of a bucket's partition, or of a part of one, for a page. */
  BUCKET_READ,
  /** A read of one message. */
  ROW_READ,
  /** A read of all replicas before an orphan edit or an empty bucket is removed. */
  CONFIRMING_READ,
  /** A failed read was retried over a smaller range. */
  READ_NARROWED,
  /** A page ended at a limit before it was full. */
  PARTIAL_PAGE,
  /** An orphan edit was removed. */
  HALF_ROW_SCRUBBED,
  /** Removing an orphan edit failed; a later read tries again. */
  SCRUB_FAILED,
  /** An empty bucket was removed from the index. */
  BUCKET_MARKED_EMPTY,
  /** Removing an empty bucket failed; a later read tries again. */
  MARK_FAILED,
  /** An entry of a channel's index was written. */
  INDEX_WRITE,
  /** A batch of messages was written. */
  BATCH_WRITE
}

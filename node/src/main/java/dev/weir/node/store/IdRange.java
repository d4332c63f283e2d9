package dev.weir.node.store;

/** An inclusive range of message ids within one bucket. */
record IdRange(Bucket bucket, long low, long high) {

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
}

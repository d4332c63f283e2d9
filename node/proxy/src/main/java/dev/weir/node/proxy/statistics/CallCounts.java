package dev.weir.node.proxy.statistics;

/** One login's calls of one statement, until {@link CallMetrics} takes them. Not thread-safe. */
final class CallCounts {
  long requests;
  long errors;
  long nanos;
  long writtenBytes;
}

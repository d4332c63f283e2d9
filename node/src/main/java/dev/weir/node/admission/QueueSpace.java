package dev.weir.node.admission;

import java.util.Arrays;

/** Bounds the requests in all queues of {@link AdmissionControl}, whose lock guards it. */
final class QueueSpace {

  /** The fraction that is reserved for clients with few requests. */
  static final int RESERVED_ONE_IN = 8;

  /** Limit on the message bytes of one priority. Small requests are exempt. */
  private static final long MAX_BYTES = 32 << 20;

  private static final long SMALL_BYTES = 16 << 10;

  private final int maxWeight;
  private final int[] requests = new int[Priority.values().length];
  private final long[] bytes = new long[Priority.values().length];
  private int weight;

  QueueSpace(int maxRequests) {
    this.maxWeight = maxRequests * Port.NATIVE.weight;
  }

  /** The reserve is for requests near the front, which come from clients with few requests. */
  boolean fits(QueuedRequest<?> request, int ahead) {
    int reserved = maxWeight / RESERVED_ONE_IN;
    return weight
            < ((long) ahead * Port.NATIVE.weight < reserved ? maxWeight : maxWeight - reserved)
        && (bytesOf(request) <= SMALL_BYTES
            || bytes[request.priority.ordinal()] + request.bytes <= MAX_BYTES);
  }

  void add(QueuedRequest<?> request) {
    count(request, 1);
  }

  void remove(QueuedRequest<?> request) {
    count(request, -1);
  }

  private void count(QueuedRequest<?> request, int change) {
    weight += change * request.port.weight;
    requests[request.priority.ordinal()] += change;
    bytes[request.priority.ordinal()] += change * bytesOf(request);
  }

  private static long bytesOf(QueuedRequest<?> request) {
    return request.port == Port.NATIVE ? request.bytes : 0;
  }

  boolean isEmpty() {
    return weight == 0;
  }

  int requests() {
    return Arrays.stream(requests).sum();
  }

  int requests(Priority priority) {
    return requests[priority.ordinal()];
  }
}

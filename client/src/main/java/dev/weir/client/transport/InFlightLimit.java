package dev.weir.client.transport;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Enforces {@link RequestLimits} on requests and their bytes. Reads that are coalesced into a
 * {@link Flight} each count as a request, but the bytes of their one frame count once. Thread-safe.
 */
final class InFlightLimit {

  private final RequestLimits limits;
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  InFlightLimit(RequestLimits limits) {
    this.limits = limits;
  }

  int requests() {
    return requests.get();
  }

  /**
   * Counts a request.
   *
   * @throws WeirException TOO_MANY_REQUESTS
   */
  void acquire(PendingRequest request) {
    int count = countOf(request);
    int size = request.size();
    int allRequests = requests.addAndGet(count);
    long allBytes = size == 0 ? bytes.get() : bytes.addAndGet(size);
    request.grantPermit();
    if ((count > 0 && allRequests > limits.inFlight()) || allBytes > limits.bytesInFlight()) {
      release(request);
      throw new WeirException(
          ErrorCode.TOO_MANY_REQUESTS,
          "%d requests of %d bytes are in flight, at most %d of %d"
              .formatted(
                  allRequests - count, allBytes - size, limits.inFlight(), limits.bytesInFlight()));
    }
  }

  /** Does nothing unless the request is counted. */
  void release(PendingRequest request) {
    int count = countOf(request);
    if (request.revokePermit()) {
      requests.addAndGet(-count);
      if (request.size() > 0) {
        bytes.addAndGet(-request.size());
      }
    }
  }

  private static int countOf(PendingRequest request) {
    return request.flight().isPresent() ? 0 : 1;
  }
}

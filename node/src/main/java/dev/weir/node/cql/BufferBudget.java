package dev.weir.node.cql;

import io.netty.channel.Channel;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the memory that all connections hold for requests and for answers. Thread-safe. */
final class BufferBudget {
  /** The objects that track one request. Counting them bounds the number of waiters too. */
  static final int REQUEST_OVERHEAD = 512;

  private final long limit;
  private final AtomicLong requestBytes = new AtomicLong();

  /** The connections with unread answers. Guarded by this, as is {@code answerBytes}. */
  private final Map<Channel, Long> backlogs = new HashMap<>();

  private long answerBytes;

  BufferBudget(long limit) {
    this.limit = limit;
  }

  boolean tryReserve(long bodyBytes) {
    if (requestBytes.addAndGet(bodyBytes + REQUEST_OVERHEAD) <= limit) {
      return true;
    }
    release(bodyBytes);
    return false;
  }

  void release(long bodyBytes) {
    requestBytes.addAndGet(-bodyBytes - REQUEST_OVERHEAD);
  }

  /**
   * Records a connection's unread bytes. Above the limit, returns the connection to close: the one
   * with the most.
   */
  synchronized Optional<Channel> setBacklog(Channel channel, long bytes) {
    Long before = bytes == 0 ? backlogs.remove(channel) : backlogs.put(channel, bytes);
    answerBytes += bytes - (before == null ? 0 : before);
    if (answerBytes <= limit) {
      return Optional.empty();
    }
    Map.Entry<Channel, Long> largest =
        Collections.max(backlogs.entrySet(), Map.Entry.comparingByValue());
    Channel slowest = largest.getKey();
    answerBytes -= largest.getValue();
    backlogs.remove(slowest);
    return Optional.of(slowest);
  }

  synchronized long usedBytes() {
    return requestBytes.get() + answerBytes;
  }
}

package dev.weir.node.cql;

import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Bounds the memory that all connections hold for requests and for unread answers. Thread-safe. */
final class BufferBudget {
  /** The objects that track one request. Counting them bounds the number of waiters too. */
  static final int REQUEST_OVERHEAD = 512;

  /** A larger answer counts once, however many connections hold it. */
  private static final int SMALL_ANSWER_BYTES = 16 * 1024;

  private final long limit;
  private final AtomicLong requestBytes = new AtomicLong();
  private final LongAdder answerBytes = new LongAdder();

  /** The number of holders of each large answer. Guarded by this, as is {@code backlogs}. */
  private final IdentityHashMap<byte[], Integer> holders = new IdentityHashMap<>();

  private final Map<Channel, Long> backlogs = new HashMap<>();

  BufferBudget(long limit) {
    this.limit = limit;
  }

  /**
   * Reserves memory for a request.
   *
   * @param heavy whether the connection holds much already. The last quarter is kept for the others
   */
  boolean tryReserve(long bodyBytes, boolean heavy) {
    if (requestBytes.addAndGet(bodyBytes + REQUEST_OVERHEAD)
        <= (heavy ? limit - limit / 4 : limit)) {
      return true;
    }
    release(bodyBytes);
    return false;
  }

  void release(long bodyBytes) {
    requestBytes.addAndGet(-bodyBytes - REQUEST_OVERHEAD);
  }

  /** Counts one holder of an answer more (+1) or less (-1). */
  void holdAnswer(byte[] body, int change) {
    if (body.length <= SMALL_ANSWER_BYTES || isFirstOrLastHolder(body, change)) {
      answerBytes.add((long) change * body.length);
    }
  }

  private synchronized boolean isFirstOrLastHolder(byte[] body, int change) {
    int before = holders.getOrDefault(body, 0);
    if (before + change == 0) {
      holders.remove(body);
    } else {
      holders.put(body, before + change);
    }
    return before == 0 || before + change == 0;
  }

  /**
   * Records a connection's unread bytes. Above the limit, returns the connection to close: the one
   * with the most.
   */
  synchronized Optional<Channel> setBacklog(Channel channel, long bytes) {
    if (bytes == 0) {
      backlogs.remove(channel);
    } else {
      backlogs.put(channel, bytes);
    }
    // Answers that are about to be flushed are no reason to close a connection.
    if (answerBytes.sum() <= limit
        || backlogs.values().stream().mapToLong(each -> each).sum() <= limit) {
      return Optional.empty();
    }
    return backlogs.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .filter(Channel::isOpen);
  }

  long usedBytes() {
    return requestBytes.get() + answerBytes.sum();
  }
}

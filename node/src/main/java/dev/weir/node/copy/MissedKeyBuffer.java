package dev.weir.node.copy;

import dev.weir.node.copy.state.MissedKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Holds each missed key once, until the next flush. Thread-safe and free of I/O. */
final class MissedKeyBuffer {

  /** About 100,000 short keys. */
  static final long MAX_BYTES = 32 << 20;

  /** The heap that a map entry, or a buffer, takes beside its content. */
  private static final int OVERHEAD_BYTES = 100;

  private record Key(String table, List<ByteBuffer> values) {}

  private final long maxBytes;

  /** Whether the source may still apply a write of the key. */
  private Map<Key, Boolean> keys = new HashMap<>();

  private long bytes;

  MissedKeyBuffer(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns false if the key is new, and the buffer is full. */
  synchronized boolean add(String table, List<ByteBuffer> values, boolean unsettled) {
    Key key = new Key(table, values);
    if (!keys.containsKey(key)) {
      if (bytes >= maxBytes) {
        return false;
      }
      bytes += OVERHEAD_BYTES;
      for (ByteBuffer value : values) {
        bytes += OVERHEAD_BYTES + value.remaining();
      }
    }
    keys.merge(key, unsettled, Boolean::logicalOr);
    return true;
  }

  synchronized boolean isHalfFull() {
    return bytes >= maxBytes / 2;
  }

  /** Empties the buffer. An unsettled key comes twice: for now, and for after {@code settling}. */
  List<MissedKey> drain(long nowMillis, Duration settling) {
    List<MissedKey> drained = new ArrayList<>();
    take()
        .forEach((key, unsettled) -> {
          drained.add(MissedKey.of(key.table(), key.values(), nowMillis));
          if (unsettled) {
            drained.add(MissedKey.of(key.table(), key.values(), nowMillis + settling.toMillis()));
          }
        });
    return drained;
  }

  /** Event loops wait for this lock, so it covers only the exchange. */
  private synchronized Map<Key, Boolean> take() {
    Map<Key, Boolean> taken = keys;
    keys = new HashMap<>();
    bytes = 0;
    return taken;
  }
}

package dev.weir.chaos.sim.cluster;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Extracts the frame headers of Weir's own protocol from a fragmented byte stream, without decoding
 * the frames. See docs/chat/protocol.md for the layouts.
 */
final class FrameHeaderScanner {

  private static final int LENGTH = 4;

  private final ByteBuffer head;
  private final Consumer<ByteBuffer> whenWhole;
  private long missing;

  /**
   * Passes each header to {@code whenWhole} once its frame is complete.
   *
   * @param bytes the header's length; a shorter frame is passed whole
   */
  FrameHeaderScanner(int bytes, Consumer<ByteBuffer> whenWhole) {
    this.head = ByteBuffer.allocate(bytes);
    this.whenWhole = whenWhole;
  }

  /** Consumes the whole buffer. */
  void scan(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      if (head.position() < LENGTH) {
        begin(bytes.get());
      } else {
        consume(bytes, (int) Math.min(missing, bytes.remaining()));
      }
      if (head.position() >= LENGTH && missing == 0) {
        whenWhole.accept(head.flip());
        head.clear();
      }
    }
  }

  private void begin(byte next) {
    head.put(next);
    if (head.position() == LENGTH) {
      missing = Integer.toUnsignedLong(head.getInt(0));
    }
  }

  private void consume(ByteBuffer bytes, int some) {
    head.put(bytes.slice(bytes.position(), Math.min(some, head.remaining())));
    bytes.position(bytes.position() + some);
    missing -= some;
  }
}

package dev.weir.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * A connection's write queue. Small frames are batched into one system call. A frame is skipped if
 * its request completes before the first byte is staged. The in-flight limit bounds the queue.
 */
final class FrameOutput {

  /** A frame to be written. */
  interface Outgoing {

    /** Replaces a cancelled frame. */
    ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** Returns the bytes; called just before they are written. */
    ByteBuffer frame(long nowNanos);
  }

  private final Queue<Outgoing> queue = new ArrayDeque<>();
  private final Supplier<ByteBuffer> buffers;
  private ByteBuffer stage = Outgoing.NOTHING;
  private ByteBuffer current = Outgoing.NOTHING;

  /** Allocates no buffer until the first write. */
  FrameOutput(Supplier<ByteBuffer> buffers) {
    this.buffers = buffers;
  }

  void add(Outgoing frame) {
    if (stage.capacity() == 0) {
      stage = buffers.get();
    }
    queue.add(frame);
  }

  /**
   * Writes as much as the channel takes without blocking.
   *
   * @return whether everything is written
   */
  boolean writeTo(WritableByteChannel channel, long nowNanos) throws IOException {
    fill(nowNanos);
    while (stage.position() > 0) {
      stage.flip();
      channel.write(stage);
      boolean channelIsFull = stage.hasRemaining();
      stage.compact();
      if (channelIsFull) {
        return false;
      }
      fill(nowNanos);
    }
    return true;
  }

  private void fill(long nowNanos) {
    while (stage.hasRemaining()) {
      if (!current.hasRemaining()) {
        Outgoing next = queue.poll();
        if (next == null) {
          return;
        }
        current = next.frame(nowNanos);
      }
      int length = Math.min(stage.remaining(), current.remaining());
      stage.put(stage.position(), current, current.position(), length);
      stage.position(stage.position() + length);
      current.position(current.position() + length);
    }
  }
}

package dev.weir.client;

import dev.weir.client.protocol.Codec;
import dev.weir.client.protocol.CodecException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Splits received bytes into frames. Holds at most one large frame besides the default buffer, and
 * checks a frame's length before allocating for it.
 */
final class FrameInput {

  /** Keeps one busy connection from starving the others. */
  private static final int READS_PER_TURN = 16;

  private static final ByteBuffer NONE = ByteBuffer.allocate(0);

  private final Supplier<ByteBuffer> buffers;
  private ByteBuffer defaultBuffer = NONE;
  private ByteBuffer buffer = NONE;

  /** The number of bytes read, and whether the stream ended. */
  record ReadResult(int bytes, boolean ended) {}

  /**
   * Allocates nothing until the first read.
   *
   * @param buffers supplies a buffer that holds at least the length prefix
   */
  FrameInput(Supplier<ByteBuffer> buffers) {
    this.buffers = buffers;
  }

  /**
   * Reads the available bytes and passes on each complete frame, without its length prefix. Never
   * blocks.
   *
   * @throws CodecException if a frame is too large, or if the consumer throws it
   */
  ReadResult readFrom(ReadableByteChannel channel, Consumer<ByteBuffer> frames) throws IOException {
    if (defaultBuffer.capacity() == 0) {
      defaultBuffer = buffers.get();
      buffer = defaultBuffer;
    }
    int bytes = 0;
    for (int i = 0; i < READS_PER_TURN; i++) {
      int read = channel.read(buffer);
      if (read <= 0) {
        return new ReadResult(bytes, read < 0);
      }
      bytes += read;
      splitFrames(frames);
    }
    return new ReadResult(bytes, false);
  }

  private void splitFrames(Consumer<ByteBuffer> frames) {
    buffer.flip();
    int needed = Codec.LENGTH_BYTES;
    while (buffer.remaining() >= needed) {
      int length = buffer.getInt(buffer.position());
      Codec.requireLength(length, Codec.MAX_FRAME);
      needed = Codec.LENGTH_BYTES + length;
      if (buffer.remaining() >= needed) {
        frames.accept(buffer.slice(buffer.position() + Codec.LENGTH_BYTES, length));
        buffer.position(buffer.position() + needed);
        needed = Codec.LENGTH_BYTES;
      }
    }
    ensureCapacity(needed);
  }

  private void ensureCapacity(int needed) {
    if (needed > buffer.capacity()) {
      buffer = ByteBuffer.allocate(needed).put(buffer);
    } else if (buffer.hasRemaining()) {
      buffer.compact();
    } else {
      buffer = defaultBuffer.clear();
    }
  }
}

package dev.weir.node.cql.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a byte stream into frames. The listener sees each header before any memory is spent on the
 * body.
 */
public final class FrameDecoder {
  private static final byte[] EMPTY = {};

  /** Receives the frames of one connection, in order. */
  public interface Listener {
    /**
     * Returns true to receive the frame, or false to skip its body.
     *
     * @param header has an empty body
     * @param length the declared size of the body, up to 2^32 - 1
     */
    boolean onHeader(Frame header, long length);

    void onFrame(Frame frame);
  }

  private final Listener listener;
  private final ByteBuffer header = ByteBuffer.allocate(Frame.HEADER_BYTES);

  /** The frame whose body is arriving; null between frames and while a body is skipped. */
  private @Nullable Frame partial;

  private long missingBytes;

  public FrameDecoder(Listener listener) {
    this.listener = listener;
  }

  /** Consumes and releases {@code bytes}. */
  public void decode(ByteBuf bytes) {
    try {
      while (bytes.isReadable()) {
        if (missingBytes == 0) {
          readHeader(bytes);
        }
        readBody(bytes);
      }
    } finally {
      bytes.release();
    }
  }

  boolean isBetweenFrames() {
    return missingBytes == 0 && header.position() == 0;
  }

  private void readHeader(ByteBuf bytes) {
    if (header.position() == 0
        && bytes.readableBytes() >= Frame.HEADER_BYTES
        && bytes.getUnsignedByte(bytes.readerIndex()) >= Frame.LOWEST_VERSION) {
      header.putLong(bytes.readLong());
    }
    while (header.hasRemaining() && bytes.isReadable()) {
      header.put(bytes.readByte());
      if (header.position() == 2 && Byte.toUnsignedInt(header.get(0)) < Frame.LOWEST_VERSION) {
        // Versions 1 and 2 have a one-byte stream id. Their drivers need a refusal too.
        header.put((byte) 0);
      }
    }
    if (header.hasRemaining()) {
      return;
    }
    header.flip();
    Frame frame =
        new Frame(
            Byte.toUnsignedInt(header.get()),
            Byte.toUnsignedInt(header.get()),
            header.getShort(),
            Byte.toUnsignedInt(header.get()),
            EMPTY);
    missingBytes = Integer.toUnsignedLong(header.getInt());
    header.clear();
    if (listener.onHeader(frame, missingBytes)) {
      partial = frame.withBody(new byte[Math.toIntExact(missingBytes)]);
    }
  }

  private void readBody(ByteBuf bytes) {
    int length = (int) Math.min(missingBytes, bytes.readableBytes());
    Frame frame = partial;
    if (frame == null) {
      bytes.skipBytes(length);
    } else {
      bytes.readBytes(frame.body(), (int) (frame.body().length - missingBytes), length);
    }
    missingBytes -= length;
    if (frame != null && missingBytes == 0) {
      partial = null;
      listener.onFrame(frame);
    }
  }
}

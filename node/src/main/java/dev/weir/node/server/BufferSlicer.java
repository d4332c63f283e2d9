package dev.weir.node.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * Slices small buffers from larger ones, which is cheaper than allocating each. Not thread-safe.
 */
final class BufferSlicer implements AutoCloseable {

  private static final int CHUNK_BYTES = 8_192;

  private final ByteBufAllocator allocator;
  private ByteBuf rest;

  BufferSlicer(ByteBufAllocator allocator) {
    this.allocator = allocator;
    this.rest = allocator.directBuffer(CHUNK_BYTES);
  }

  /** Returns an uninitialized buffer, which the caller must release. */
  ByteBuf slice(int size) {
    if (!rest.isWritable(size)) {
      ByteBuf next = allocator.directBuffer(Math.max(size, CHUNK_BYTES));
      rest.release();
      rest = next;
    }
    int at = rest.writerIndex();
    rest.writerIndex(at + size);
    // Not retainedSlice: that takes the slice from a pool, to which another thread may return it.
    return rest.retain().slice(at, size);
  }

  /** Existing slices stay valid. */
  @Override
  public void close() {
    rest.release();
  }
}

package dev.weir.node.cql.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a connection's frames, with one flush per turn of the event loop. Frames wait here while
 * the socket is full, so an answer that goes to many waiters is in memory once.
 */
public final class FrameWriter {
  private static final int CHUNK_BYTES = 64 * 1024;

  /** After these, the event loop serves its other connections. */
  private static final int CHUNKS_PER_TURN = 16;

  /** The memory of one queue entry and its frame, without the body. */
  private static final int ENTRY_BYTES = 64;

  private record Entry(int stream, Frame frame) {}

  private final Channel channel;
  private final ObjIntConsumer<byte[]> holdListener;
  private final LongConsumer backlogListener;
  private final Deque<Entry> queue = new ArrayDeque<>();

  /** How much of the first entry's body has been sent; -1 before its header. */
  private int offset = -1;

  private long unsentBytes;
  private long backlogBytes;
  private long sentBytes;

  /** The size of the one chunk that the socket has yet to take. */
  private int pendingBytes;

  private boolean flushScheduled;
  private boolean closing;

  /**
   * Creates a writer. Call {@link #flushSoon} when the channel closes.
   *
   * @param holdListener gets +1 when the queue starts to hold a body, and -1 when it lets go
   * @param backlogListener gets the memory that the queue still holds after each flush
   */
  public FrameWriter(
      Channel channel, ObjIntConsumer<byte[]> holdListener, LongConsumer backlogListener) {
    this.holdListener = holdListener;
    this.channel = channel;
    this.backlogListener = backlogListener;
  }

  /** Sends a frame under the given stream id. */
  public void write(int stream, Frame frame) {
    account(frame, queue.peekLast(), 1);
    unsentBytes += Frame.HEADER_BYTES + frame.body().length;
    queue.add(new Entry(stream, frame));
    flushSoon();
  }

  /** The memory of the queued frames. */
  public long backlogBytes() {
    return backlogBytes;
  }

  /** The memory beside the bodies: the queue's entries, and the chunk that Netty holds. */
  public long overheadBytes() {
    return (long) queue.size() * ENTRY_BYTES + pendingBytes;
  }

  /** The bytes that the socket has taken so far. */
  public long sentBytes() {
    return sentBytes;
  }

  /** Closes the channel after the queued frames. */
  public void closeWhenFlushed() {
    closing = true;
    flushSoon();
  }

  public void flushSoon() {
    if (!flushScheduled) {
      flushScheduled = true;
      channel.eventLoop().execute(this::flush);
    }
  }

  private void flush() {
    flushScheduled = false;
    while (!channel.isOpen() && !queue.isEmpty()) {
      account(queue.remove().frame(), queue.peek(), -1);
    }
    for (int left = CHUNKS_PER_TURN; left > 0 && mayWrite(); left--) {
      writeChunk();
    }
    if (mayWrite()) {
      flushSoon();
    }
    backlogListener.accept(backlogBytes);
    if (closing && queue.isEmpty()) {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  private boolean mayWrite() {
    return !queue.isEmpty() && pendingBytes == 0;
  }

  private void writeChunk() {
    ByteBuf chunk = nextChunk();
    pendingBytes = chunk.readableBytes();
    ChannelFuture written = channel.writeAndFlush(chunk);
    if (written.isSuccess()) {
      onWritten();
      return;
    }
    written.addListener(done -> {
      onWritten();
      if (!done.isSuccess() && channel.isOpen()) {
        channel.pipeline().fireExceptionCaught(done.cause());
      }
      flushSoon();
    });
  }

  private void onWritten() {
    sentBytes += pendingBytes;
    pendingBytes = 0;
  }

  private ByteBuf nextChunk() {
    ByteBuf chunk =
        channel.alloc().ioBuffer((int) Math.min(unsentBytes + Frame.HEADER_BYTES, CHUNK_BYTES));
    while (!queue.isEmpty() && chunk.isWritable(Frame.HEADER_BYTES)) {
      Entry entry = queue.element();
      Frame frame = entry.frame();
      if (offset < 0) {
        chunk.writeByte(frame.versionByte()).writeByte(frame.flags()).writeShort(entry.stream());
        chunk.writeByte(frame.opcode()).writeInt(frame.body().length);
        offset = 0;
      }
      int length = Math.min(frame.body().length - offset, chunk.writableBytes());
      chunk.writeBytes(frame.body(), offset, length);
      offset += length;
      if (offset == frame.body().length) {
        queue.remove();
        account(frame, queue.peek(), -1);
        offset = -1;
      }
    }
    unsentBytes -= chunk.readableBytes();
    return chunk;
  }

  /** Consecutive entries with the same body count it once. */
  private void account(Frame frame, @Nullable Entry neighbour, int change) {
    backlogBytes += (long) change * ENTRY_BYTES;
    if (neighbour == null || neighbour.frame().body() != frame.body()) {
      backlogBytes += (long) change * frame.body().length;
      holdListener.accept(frame.body(), change);
    }
  }
}

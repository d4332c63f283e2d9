package dev.weir.node.cql.protocol;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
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
  /** With a segment's header and trailer, a chunk fits into a buffer of 64 KiB. */
  private static final int CHUNK_BYTES = 63 * 1024;

  /** After these, the event loop serves its other connections. */
  private static final int CHUNKS_PER_TURN = 16;

  /** The memory of one queue entry and its frame, without the body. */
  private static final int ENTRY_BYTES = 96;

  private record Entry(int stream, OutgoingFrame frame, Framing framing) {
    /**
     * The Java driver leaves the contentions of a write timeout unread. In a self-contained segment
     * it takes them for the next frame.
     */
    boolean needsOwnSegments() {
      return frame.length() > CHUNK_BYTES
          || (framing != Framing.BARE && frame.frame().errorCode() == ErrorCode.WRITE_TIMEOUT);
    }

    byte[] body() {
      return frame.frame().body();
    }
  }

  private final Channel channel;
  private final ObjIntConsumer<byte[]> holdListener;
  private final LongConsumer backlogListener;
  private final Deque<Entry> queue = new ArrayDeque<>();

  /** How much of the first entry has been sent. */
  private int offset;

  private long entryBytes;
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
    write(stream, OutgoingFrame.of(frame.versionByte(), frame), Framing.BARE);
  }

  void write(int stream, OutgoingFrame frame, Framing framing) {
    Entry entry = new Entry(stream, frame, framing);
    account(entry, queue.peekLast(), 1);
    queue.add(entry);
    flushSoon();
  }

  /** The memory of the queued frames. */
  public long backlogBytes() {
    return backlogBytes;
  }

  /** The memory beside the bodies: the queue's entries, and the chunk that Netty holds. */
  public long overheadBytes() {
    return entryBytes + pendingBytes;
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
      account(queue.remove(), queue.peek(), -1);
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

  /** Returns whole frames, or a part of one long frame, because a segment cannot hold both. */
  private ByteBuf nextChunk() {
    Entry first = queue.element();
    Framing framing = first.framing();
    boolean whole = !first.needsOwnSegments();
    int left =
        whole ? wholeFramesBytes(framing) : Math.min(first.frame().length() - offset, CHUNK_BYTES);
    ByteBuf chunk = framing.begin(channel.alloc(), left, whole);
    while (left > 0) {
      Entry entry = queue.element();
      int length = Math.min(entry.frame().length() - offset, left);
      entry.frame().writeTo(chunk, entry.stream(), offset, offset + length);
      left -= length;
      offset += length;
      if (offset == entry.frame().length()) {
        account(queue.remove(), queue.peek(), -1);
        offset = 0;
      }
    }
    return framing.finish(chunk);
  }

  private int wholeFramesBytes(Framing framing) {
    int bytes = 0;
    for (Entry entry : queue) {
      if (entry.framing() != framing
          || entry.needsOwnSegments()
          || entry.frame().length() > CHUNK_BYTES - bytes) {
        break;
      }
      bytes += entry.frame().length();
    }
    return bytes;
  }

  /** Consecutive entries with the same body count it once. */
  private void account(Entry entry, @Nullable Entry neighbour, int change) {
    long own = (long) change * (ENTRY_BYTES + entry.frame().head().length);
    entryBytes += own;
    backlogBytes += own;
    if (neighbour == null || neighbour.body() != entry.body()) {
      backlogBytes += (long) change * entry.body().length;
      holdListener.accept(entry.body(), change);
    }
  }
}

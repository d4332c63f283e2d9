package dev.weir.client.transport;

import dev.weir.client.protocol.Codec;
import dev.weir.client.protocol.CodecException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads and writes length-prefixed frames on a non-blocking socket, without interpreting them.
 * Event loop only.
 */
final class FramedSocket implements Ground.Watcher {

  /** Receives the socket's frames and events. */
  interface Listener {

    void onOpen();

    /** Receives a complete frame, without its length prefix. */
    void onReceived(ByteBuffer frame);

    /** Called after the frames of one read. */
    void onReadComplete(ReadResult result);

    /** The socket is broken. May be called repeatedly until it is closed. */
    void onError(Exception cause);
  }

  /** A frame to be written. */
  interface Outgoing {

    /** Replaces a cancelled frame. */
    ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** Returns the bytes; called just before they are written. */
    ByteBuffer frame(long nowNanos);
  }

  /** The number of bytes read, and whether the stream ended. */
  record ReadResult(int bytes, boolean ended) {}

  private interface IoAction {
    void run() throws IOException;
  }

  private final EventLoop loop;
  private final Listener listener;
  private final Ground.Socket socket;
  private final FrameInput input;
  private final FrameOutput output;
  private boolean open;
  private boolean closed;
  private boolean flushing;

  FramedSocket(EventLoop loop, Listener listener) throws IOException {
    this.loop = loop;
    this.listener = listener;
    this.socket = loop.socket(this);
    this.input = new FrameInput(socket::buffer);
    this.output = new FrameOutput(socket::buffer);
  }

  void connect(InetSocketAddress target) {
    guarded(() -> {
      if (socket.connect(target)) {
        open();
      }
    });
  }

  /** Writes a frame at the end of this turn, or later if the socket is full. */
  void write(Outgoing frame) {
    output.add(frame);
    if (!flushing) {
      flushing = true;
      loop.atTurnEnd(() -> {
        flushing = false;
        if (open) {
          guarded(this::flush);
        }
      });
    }
  }

  /** Reads all available bytes without waiting for a selector event. */
  void readPending() {
    guarded(() -> {
      ReadResult result;
      do {
        result = input.readFrom(socket, listener::onReceived);
        listener.onReadComplete(result);
      } while (open && result.bytes() > 0);
    });
  }

  void close() {
    open = false;
    closed = true;
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is abandoned anyway.
    }
  }

  @Override
  public void connected() {
    guarded(this::open);
  }

  @Override
  public void failed(IOException cause) {
    if (!closed) {
      listener.onError(cause);
    }
  }

  @Override
  public void readable() {
    guarded(() -> listener.onReadComplete(input.readFrom(socket, listener::onReceived)));
  }

  @Override
  public void writable() {
    guarded(this::flush);
  }

  private void open() {
    open = true;
    listener.onOpen();
  }

  /** Writes as much as possible, and requests a writable event for the rest. */
  private void flush() throws IOException {
    socket.awaitRoom(!output.writeTo(socket, loop.timers().nowNanos()));
  }

  private void guarded(IoAction action) {
    if (closed) {
      return;
    }
    try {
      action.run();
    } catch (IOException | RuntimeException e) {
      // A bug breaks only this connection, not the event loop. A channel also throws unchecked
      // exceptions for unsupported address types.
      listener.onError(e);
    }
  }

  /**
   * Splits received bytes into frames. Holds at most one large frame besides the default buffer,
   * and checks a frame's length before allocating for it.
   */
  static final class FrameInput {

    /** Keeps one busy connection from starving the others. */
    private static final int READS_PER_TURN = 16;

    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final Supplier<ByteBuffer> buffers;
    private ByteBuffer defaultBuffer = NONE;
    private ByteBuffer buffer = NONE;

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
     * blocks. A read that leaves room in the buffer is the last, because the next would cost a
     * system call and find nothing.
     *
     * @throws CodecException if a frame is too large, or if the consumer throws it
     */
    ReadResult readFrom(ReadableByteChannel channel, Consumer<ByteBuffer> frames)
        throws IOException {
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
        boolean mayHaveMore = !buffer.hasRemaining();
        splitFrames(frames);
        if (!mayHaveMore) {
          break;
        }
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

  /**
   * A connection's write queue. Small frames are batched into one system call. A frame is skipped
   * if its request completes before the first byte is staged. The in-flight limit bounds the queue.
   */
  static final class FrameOutput {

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
}

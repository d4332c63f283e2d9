package dev.weir.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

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
    void onReadComplete(FrameInput.ReadResult result);

    /** The socket is broken. May be called repeatedly until it is closed. */
    void onError(Exception cause);
  }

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
  void write(FrameOutput.Outgoing frame) {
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
      FrameInput.ReadResult result;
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
}

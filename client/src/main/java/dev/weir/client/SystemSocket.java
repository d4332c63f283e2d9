package dev.weir.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/** An NIO socket, registered with the selector of a {@link SystemLoopDriver}. */
final class SystemSocket implements Ground.Socket {

  /** The size of the read buffer and of the write buffer. */
  static final int BUFFER_BYTES = 64 << 10;

  private final Selector selector;
  private final Ground.Watcher watcher;
  private final Runnable changed;
  private final SocketChannel channel;
  private Optional<SelectionKey> key = Optional.empty();
  private boolean writeInterest;

  /**
   * Creates an unconnected socket.
   *
   * @param changed called when the interest set changes
   */
  SystemSocket(Selector selector, Ground.Watcher watcher, Runnable changed) throws IOException {
    this.selector = selector;
    this.watcher = watcher;
    this.changed = changed;
    try {
      this.channel = SocketChannel.open();
    } catch (OutOfMemoryError e) {
      throw outOfMemory(e);
    }
  }

  @Override
  public boolean connect(InetSocketAddress target) throws IOException {
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    SelectionKey registered = channel.register(selector, SelectionKey.OP_CONNECT, this);
    key = Optional.of(registered);
    boolean connected = channel.connect(target);
    if (connected) {
      registered.interestOps(SelectionKey.OP_READ);
    }
    changed.run();
    return connected;
  }

  @Override
  public void awaitRoom(boolean wanted) {
    if (wanted != writeInterest) {
      writeInterest = wanted;
      int interest = SelectionKey.OP_READ | (wanted ? SelectionKey.OP_WRITE : 0);
      key.ifPresent(some -> some.interestOps(interest));
      changed.run();
    }
  }

  /** Dispatches the key's ready operations. */
  void selected(SelectionKey own) {
    int ready = own.readyOps();
    if ((ready & SelectionKey.OP_CONNECT) != 0) {
      finishConnect(own);
    }
    if ((ready & SelectionKey.OP_READ) != 0 && isOpen()) {
      watcher.readable();
    }
    if ((ready & SelectionKey.OP_WRITE) != 0 && isOpen()) {
      watcher.writable();
    }
  }

  private void finishConnect(SelectionKey own) {
    try {
      if (!channel.finishConnect()) {
        return;
      }
      own.interestOps(SelectionKey.OP_READ);
    } catch (IOException e) {
      watcher.failed(e);
      return;
    } catch (RuntimeException e) {
      watcher.failed(new IOException(e.toString(), e));
      return;
    }
    watcher.connected();
  }

  @Override
  public ByteBuffer buffer() {
    try {
      return ByteBuffer.allocateDirect(BUFFER_BYTES);
    } catch (OutOfMemoryError e) {
      throw new UncheckedIOException(outOfMemory(e));
    }
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    try {
      return channel.read(target);
    } catch (OutOfMemoryError e) {
      throw outOfMemory(e);
    }
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    try {
      return channel.write(source);
    } catch (OutOfMemoryError e) {
      throw outOfMemory(e);
    }
  }

  /** A lack of direct memory is temporary, so it breaks only this connection. */
  private static IOException outOfMemory(OutOfMemoryError e) {
    return new IOException("no memory for socket buffers: " + e.getMessage(), e);
  }

  @Override
  public boolean isOpen() {
    return channel.isOpen();
  }

  @Override
  public void close() throws IOException {
    channel.close();
    changed.run();
  }
}

package dev.weir.client.transport;

import dev.weir.messages.Ticker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the event loop on a selector thread. While that thread sleeps, the caller of {@link #wake}
 * runs the loop's next iteration (a turn) itself, because waking a thread costs more than writing a
 * request. The idea is flat combining (Hendler, Incze, Shavit and Tzafrir, 2010).
 *
 * <p>No wake-up is lost. A caller sets {@code turnRequested} before it checks whether another
 * thread is active. Every thread checks the flag after its turn.
 */
final class SystemLoopDriver implements Ground.Driver {

  /** The size of a socket's read buffer and of its write buffer. */
  static final int BUFFER_BYTES = 64 << 10;

  private static final long LONGEST_SLEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The delay after a failed turn. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * The stack frames that a caller must have free to run a turn, of at least 16 bytes each. A turn
   * reaches the JDK's locks within about 3 kB.
   */
  private static final int SPARE_FRAMES = 384;

  private final Ground.Turns turns;
  private final Ticker ticker;
  private final Selector selector;
  private final Thread thread;

  /** Held while running a turn or notifying watchers. */
  private final TurnLock turn = new TurnLock();

  private volatile boolean turnRequested;
  private volatile boolean asleep;
  private volatile boolean stopping;

  /** When the selector thread wakes up by itself. */
  private long wakesAtNanos;

  private boolean ended;

  SystemLoopDriver(Ground.Turns turns, Ticker ticker) {
    this.turns = turns;
    this.ticker = ticker;
    this.wakesAtNanos = ticker.nanos();
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open a selector", e);
    }
    thread = new Thread(this::run, "weir-client-io");
    thread.setDaemon(true);
  }

  @Override
  public void start() {
    thread.start();
  }

  @Override
  public void wake() {
    turnRequested = true;
    if (!asleep || !turn.tryAcquire()) {
      return;
    }
    try {
      if (!ended && hasSpareStack() && runTurn() - wakesAtNanos < 0) {
        selector.wakeup();
      }
    } catch (RuntimeException | Error e) {
      // The caller's stack may be exhausted, so the selector thread repeats the turn.
      turnRequested = true;
      EventLoop.report(e);
    } finally {
      turn.holder = null;
      if (!asleep) {
        LockSupport.unpark(thread);
      }
      if (turnRequested || stopping) {
        selector.wakeup();
      }
    }
  }

  /**
   * Whether the calling thread has enough stack left to run a turn; otherwise the selector thread
   * runs it. An overflow inside the JDK can leave a socket's lock held, and closing that socket
   * would then block for ever.
   */
  private static boolean hasSpareStack() {
    try {
      return descend(SPARE_FRAMES) == SPARE_FRAMES;
    } catch (StackOverflowError e) {
      return false;
    }
  }

  private static int descend(int frames) {
    return frames == 0 ? 0 : 1 + descend(frames - 1);
  }

  @Override
  public void stop() {
    stopping = true;
    selector.wakeup();
    if (mustNotWait()) {
      return;
    }
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public boolean mustNotWait() {
    return turn.isHeldByCurrentThread();
  }

  @Override
  public Ground.Socket socket(Ground.Watcher watcher) throws IOException {
    return new SystemSocket(watcher);
  }

  /** Wakes a blocked selector, which would not notice a changed interest set. */
  private void onInterestChanged() {
    if (asleep) {
      selector.wakeup();
    }
  }

  private void run() {
    try {
      while (!stopping) {
        try {
          sleep();
          notifyAndRunTurn();
        } catch (RuntimeException | Error e) {
          // Ending the thread would fail every future request.
          EventLoop.report(e);
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the selector failed", e);
    } finally {
      end();
    }
  }

  private void notifyAndRunTurn() {
    turn.acquire();
    try {
      notifySelected();
      wakesAtNanos = runTurn();
    } finally {
      turn.holder = null;
    }
  }

  private void sleep() throws IOException {
    asleep = true;
    long left = wakesAtNanos - ticker.nanos();
    if (turnRequested || left <= 0) {
      selector.selectNow();
    } else {
      selector.select(1 + TimeUnit.NANOSECONDS.toMillis(left));
    }
    asleep = false;
  }

  /** Returns the ticker time at which the next turn is due. */
  private long runTurn() {
    turnRequested = false;
    turns.turn();
    return ticker.nanos() + Math.min(turns.leftNanos(), LONGEST_SLEEP_NANOS);
  }

  private void notifySelected() {
    try {
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.isValid() && key.attachment() instanceof SystemSocket socket) {
          socket.selected(key);
        }
      }
    } finally {
      selector.selectedKeys().clear();
    }
  }

  private void end() {
    turn.acquire();
    try {
      ended = true;
      turns.end();
      selector.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot close the selector", e);
    } finally {
      turn.holder = null;
    }
  }

  /** An NIO socket, registered with the selector. */
  private final class SystemSocket implements Ground.Socket {

    private final Ground.Watcher watcher;
    private final SocketChannel channel;
    private Optional<SelectionKey> key = Optional.empty();
    private boolean writeInterest;

    SystemSocket(Ground.Watcher watcher) throws IOException {
      this.watcher = watcher;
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
      onInterestChanged();
      return connected;
    }

    @Override
    public void awaitRoom(boolean wanted) {
      if (wanted != writeInterest) {
        writeInterest = wanted;
        int interest = SelectionKey.OP_READ | (wanted ? SelectionKey.OP_WRITE : 0);
        key.ifPresent(some -> some.interestOps(interest));
        onInterestChanged();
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
      onInterestChanged();
    }
  }
}

package dev.weir.client;

import dev.weir.client.transport.Ground;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;

/** An in-memory socket, connected to a {@link ScriptedNode}. */
final class FakeSocket implements Ground.Socket {

  /** Small, so that frames come in pieces. */
  private static final int BUFFER_BYTES = 64;

  /** A small send buffer, so that writes are sometimes partial. */
  private static final int MAX_UNDER_WAY = 100;

  private final FakePlatform.FakeDriver driver;
  private final Ground.Watcher watcher;
  private ByteBuffer unread = ByteBuffer.allocate(0);
  private int underWay;
  private boolean awaitsRoom;
  private boolean ended;
  private boolean reset;
  private boolean closed;
  private boolean refused;
  private ScriptedNode.Peer peer;

  FakeSocket(FakePlatform.FakeDriver driver, Ground.Watcher watcher) {
    this.driver = driver;
    this.watcher = watcher;
  }

  @Override
  public boolean connect(InetSocketAddress target) throws IOException {
    ScriptedNode node = driver.nodeAt(target);
    driver.time().note("connect to " + node.name());
    peer = node.peer(this);
    later(() -> node.arrived(peer));
    return false;
  }

  @Override
  public void awaitRoom(boolean wanted) {
    awaitsRoom = wanted;
  }

  @Override
  public ByteBuffer buffer() {
    return ByteBuffer.allocate(BUFFER_BYTES);
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    requireOpen();
    int length = Math.min(target.remaining(), unread.remaining());
    target.put(target.position(), unread, unread.position(), length);
    target.position(target.position() + length);
    unread.position(unread.position() + length);
    if (length == 0 && reset) {
      throw new SocketException("Connection reset");
    }
    return length == 0 && ended ? -1 : length;
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    requireOpen();
    byte[] bytes = new byte[Math.min(source.remaining(), MAX_UNDER_WAY - underWay)];
    source.get(bytes);
    underWay += bytes.length;
    later(() -> {
      peer.receive(bytes);
      later(() -> arrived(bytes.length));
    });
    return bytes.length;
  }

  @Override
  public boolean isOpen() {
    return !closed;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      later(peer::ended);
    }
  }

  void accepted() {
    later(() -> tell(watcher::connected));
  }

  void refused() {
    later(() -> tell(() -> watcher.failed(new ConnectException("Connection refused"))));
  }

  /** Delivers bytes from the node. */
  void send(byte... bytes) {
    later(() -> {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      all.write(unread.array(), unread.position(), unread.remaining());
      all.writeBytes(bytes);
      unread = ByteBuffer.wrap(all.toByteArray());
      tellReadable();
    });
  }

  /** The node closes or resets the connection. */
  void end(boolean byReset) {
    later(() -> {
      ended = true;
      reset = byReset;
      tellReadable();
    });
  }

  /** Level-triggered, like a selector. */
  private void tellReadable() {
    if (driver.isBusy()) {
      later(this::tellReadable);
      return;
    }
    tell(watcher::readable);
    if (!closed && (unread.hasRemaining() || ended)) {
      driver.time().after(0, this::tellReadable);
    }
  }

  private void arrived(int bytes) {
    underWay -= bytes;
    if (awaitsRoom) {
      tell(watcher::writable);
    }
  }

  private void tell(Runnable news) {
    if (!closed) {
      driver.turn(news);
    }
  }

  private void later(Runnable task) {
    driver.time().after(FakePlatform.LATENCY_NANOS, task);
  }

  private void requireOpen() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
  }
}

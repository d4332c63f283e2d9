package dev.weir.client;

import dev.weir.client.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * TLS on top of another socket. It reports being connected once the node's certificate is verified.
 *
 * <pre>
 *   connect ──► certificates read ──► socket connected ──► handshake ◄──► certificates checked
 *               (background)                                   │          (background)
 *                                                              └────► open
 * </pre>
 */
final class TlsSocket implements Ground.Socket, Ground.Watcher {

  /** Moves slow work off the event loop. */
  interface Elsewhere {

    /** Runs {@code work} in the background, and afterwards {@code then} on the event loop. */
    void run(Runnable work, Runnable then);
  }

  private interface Step {
    void run() throws IOException;
  }

  private final Tls tls;
  private final Ground.Watcher watcher;
  private final Elsewhere elsewhere;
  private final Ground.Socket socket;
  private Optional<TlsSession> session = Optional.empty();
  private Optional<Throwable> unreadable = Optional.empty();
  private boolean working;
  private boolean open;
  private boolean delivering;
  private boolean roomWanted;

  TlsSocket(Tls tls, Ground.Driver driver, Ground.Watcher watcher, Elsewhere elsewhere)
      throws IOException {
    this.tls = tls;
    this.watcher = watcher;
    this.elsewhere = elsewhere;
    this.socket = driver.socket(this);
  }

  @Override
  public boolean connect(InetSocketAddress target) {
    // Guarded, because starting a thread can fail.
    guarded(() -> elsewhere.run(() -> prepare(target), () -> connectPrepared(target)));
    return false;
  }

  private void prepare(InetSocketAddress target) {
    try {
      session =
          Optional.of(
              new TlsSession(tls.towards(target.getHostString(), target.getPort()), socket));
    } catch (RuntimeException | Error e) {
      unreadable = Optional.of(e);
    }
  }

  private void connectPrepared(InetSocketAddress target) {
    guarded(() -> {
      if (unreadable.isPresent()) {
        throw new IOException(unreadable.get().getMessage(), unreadable.get());
      }
      if (socket.connect(target)) {
        shake();
      }
    });
  }

  @Override
  public void connected() {
    guarded(this::shake);
  }

  @Override
  public void failed(IOException cause) {
    watcher.failed(cause);
  }

  @Override
  public void readable() {
    guarded(() -> {
      session().receive();
      if (open) {
        deliver();
      } else {
        shake();
      }
    });
  }

  @Override
  public void writable() {
    guarded(() -> {
      if (!open) {
        shake();
        return;
      }
      session().flush();
      awaitRoom(roomWanted);
      if (roomWanted) {
        watcher.writable();
      }
    });
  }

  private void shake() throws IOException {
    if (working) {
      return;
    }
    switch (session().shake()) {
      case WORK -> {
        working = true;
        elsewhere.run(
            () -> session().task().ifPresent(Runnable::run),
            () -> {
              working = false;
              guarded(this::shake);
            });
      }
      case SOCKET -> socket.awaitRoom(session().hasUnsent());
      case NOTHING -> {
        open = true;
        awaitRoom(false);
        watcher.connected();
        deliver();
      }
    }
  }

  /** Repeats the event until the buffer is empty, because the selector cannot see buffered data. */
  private void deliver() {
    delivering = true;
    try {
      while (socket.isOpen() && session().hasMore()) {
        watcher.readable();
      }
    } finally {
      delivering = false;
    }
  }

  @Override
  public void awaitRoom(boolean wanted) {
    roomWanted = wanted;
    socket.awaitRoom(wanted || session().hasUnsent());
  }

  @Override
  public ByteBuffer buffer() {
    return socket.buffer();
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    if (!delivering) {
      session().receive();
    }
    return session().read(target);
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    return session().write(source);
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    if (socket.isOpen()) {
      session.ifPresent(TlsSession::close);
    }
    socket.close();
  }

  /** Present once the socket is connected. */
  private TlsSession session() {
    return session.orElseThrow();
  }

  private void guarded(Step step) {
    if (!socket.isOpen()) {
      return;
    }
    try {
      step.run();
    } catch (IOException e) {
      watcher.failed(e);
    } catch (RuntimeException | Error e) {
      // A channel throws unchecked exceptions for unsupported address types.
      watcher.failed(new IOException(e.toString(), e));
    }
  }
}

package dev.weir.client.transport;

import dev.weir.client.tls.Tls;
import dev.weir.client.tls.TlsPeer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * TLS on top of another socket. It reports being connected once the node's certificate is verified.
 *
 * <pre>
 *   connect ──► certificates read ──► socket connected ──► handshake ◄──► certificates checked
 *               (background)                                   │          (background)
 *                                                              └────► open
 * </pre>
 */
public final class TlsSocket implements Ground.Socket, Ground.Watcher {

  /** Moves slow work off the event loop. */
  public interface Offloader {

    /** Runs {@code work} in the background, and afterwards {@code then} on the event loop. */
    void run(Runnable work, Runnable then);
  }

  private interface IoAction {
    void run() throws IOException;
  }

  private final Tls tls;
  private final Ground.Watcher watcher;
  private final Offloader offloader;
  private final Ground.Socket socket;
  private Optional<TlsRecordLayer> session = Optional.empty();
  private Optional<Throwable> unreadable = Optional.empty();

  /** Present only with revocations. Other clients keep a connection when their files change. */
  private Optional<TlsPeer> node = Optional.empty();

  private boolean working;
  private boolean open;
  private boolean delivering;
  private boolean writeInterest;

  public TlsSocket(Tls tls, Ground.Driver driver, Ground.Watcher watcher, Offloader offloader)
      throws IOException {
    this.tls = tls;
    this.watcher = watcher;
    this.offloader = offloader;
    this.socket = driver.socket(this);
  }

  @Override
  public boolean connect(InetSocketAddress target) {
    // Guarded, because starting a thread can fail.
    guarded(() -> offloader.run(() -> prepare(target), () -> connectPrepared(target)));
    return false;
  }

  private void prepare(InetSocketAddress target) {
    try {
      session =
          Optional.of(
              new TlsRecordLayer(tls.towards(target.getHostString(), target.getPort()), socket));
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
        handshake();
      }
    });
  }

  @Override
  public void connected() {
    guarded(this::handshake);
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
        handshake();
      }
    });
  }

  @Override
  public void writable() {
    guarded(() -> {
      if (!open) {
        handshake();
        return;
      }
      session().flush();
      awaitRoom(writeInterest);
      if (writeInterest) {
        watcher.writable();
      }
    });
  }

  private void handshake() throws IOException {
    if (working) {
      return;
    }
    switch (session().handshake()) {
      case WORK -> {
        working = true;
        offloader.run(
            () -> session().task().ifPresent(Runnable::run),
            () -> {
              working = false;
              guarded(this::handshake);
            });
      }
      case SOCKET -> socket.awaitRoom(session().hasUnsent());
      case NOTHING -> {
        if (tls.hasRevocations()) {
          node = tls.peerOf(session().session(), true);
        }
        requireTrust();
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
    writeInterest = wanted;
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
    requireTrust();
    return session().write(source);
  }

  /** An idle connection gets this check too, because the client pings. */
  private void requireTrust() throws SSLPeerUnverifiedException {
    Optional<String> distrust = node.flatMap(TlsPeer::distrust);
    if (distrust.isPresent()) {
      throw new SSLPeerUnverifiedException(distrust.get());
    }
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    if (socket.isOpen()) {
      session.ifPresent(TlsRecordLayer::close);
    }
    socket.close();
  }

  /** Present once the socket is connected. */
  private TlsRecordLayer session() {
    return session.orElseThrow();
  }

  private void guarded(IoAction action) {
    if (!socket.isOpen()) {
      return;
    }
    try {
      action.run();
    } catch (IOException e) {
      watcher.failed(e);
    } catch (RuntimeException | Error e) {
      // A channel throws unchecked exceptions for unsupported address types.
      watcher.failed(new IOException(e.toString(), e));
    }
  }
}

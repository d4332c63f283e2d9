package dev.weir.client.transport;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Runs one connection's TLS handshake, then encrypts and decrypts its records. Buffers a few
 * records per direction. Never blocks.
 */
final class TlsRecordLayer {

  /** What the handshake is waiting for. */
  enum Need {
    /** A slow task: see {@link #task}. */
    WORK,
    /** The socket must become readable or writable. */
    SOCKET,
    /** The handshake is complete. */
    NOTHING
  }

  /** Larger than any record, including padding. */
  private static final int RECORD_BYTES = 18 << 10;

  /** Enough records for one batch of writes. */
  private static final int RECORDS = 5;

  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  private final SSLEngine engine;
  private final ByteChannel socket;

  /** Encrypted input, between position and limit. */
  private final ByteBuffer received = ByteBuffer.allocate(RECORDS * RECORD_BYTES).limit(0);

  /** One decrypted record, between position and limit. */
  private final ByteBuffer decrypted = ByteBuffer.allocate(RECORD_BYTES).limit(0);

  /** Encrypted output, before the position. */
  private final ByteBuffer encrypted = ByteBuffer.allocate(RECORDS * RECORD_BYTES);

  private boolean ended;
  private boolean drained;

  TlsRecordLayer(SSLEngine engine, ByteChannel socket) {
    this.engine = engine;
    this.socket = socket;
  }

  /** Reads from the socket once, as much as fits. */
  void receive() throws IOException {
    received.compact();
    try {
      ended |= socket.read(received) < 0;
    } finally {
      received.flip();
    }
    drained = false;
  }

  /**
   * Advances the handshake as far as possible.
   *
   * @throws IOException if either side rejects the other
   */
  Need handshake() throws IOException {
    if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
      engine.beginHandshake();
    }
    while (true) {
      HandshakeStatus status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        return Need.WORK;
      } else if (status == HandshakeStatus.NEED_WRAP) {
        if (!hasSpace()) {
          return Need.SOCKET;
        }
        encrypt(NO_BYTES);
      } else if (status == HandshakeStatus.NOT_HANDSHAKING) {
        flush();
        return Need.NOTHING;
      } else if (!decrypt()) {
        flush();
        if (ended) {
          throw new EOFException("closed during the TLS handshake; check that the node uses TLS");
        }
        return Need.SOCKET;
      }
    }
  }

  /** The handshake's pending task, which any one thread may run. */
  Optional<Runnable> task() {
    return Optional.ofNullable(engine.getDelegatedTask());
  }

  SSLSession session() {
    return engine.getSession();
  }

  /** Whether a complete record may be buffered and unread. */
  boolean hasMore() {
    return decrypted.hasRemaining() || !drained;
  }

  /** Returns 0 if no data is available, and −1 at the end of the stream. */
  int read(ByteBuffer target) throws IOException {
    while (!decrypted.hasRemaining()) {
      if (!decrypt()) {
        return ended ? -1 : 0;
      }
      handleKeyUpdate();
    }
    int length = Math.min(target.remaining(), decrypted.remaining());
    target.put(target.position(), decrypted, decrypted.position(), length);
    target.position(target.position() + length);
    decrypted.position(decrypted.position() + length);
    return length;
  }

  /** Encrypts as much as fits, and returns the number of bytes consumed. */
  int write(ByteBuffer source) throws IOException {
    int before = source.remaining();
    while (source.hasRemaining() && hasSpace()) {
      encrypt(source);
    }
    flush();
    return before - source.remaining();
  }

  boolean hasUnsent() {
    return encrypted.position() > 0;
  }

  /** Writes as much buffered output as the socket accepts. */
  void flush() throws IOException {
    if (hasUnsent()) {
      encrypted.flip();
      try {
        socket.write(encrypted);
      } finally {
        encrypted.compact();
      }
    }
  }

  /** Sends close_notify or a pending alert, if there is space for it. */
  void close() {
    engine.closeOutbound();
    try {
      if (hasSpace()) {
        encrypt(NO_BYTES);
        flush();
      }
    } catch (IOException e) {
      // The other side has already disconnected.
    }
  }

  private boolean hasSpace() throws IOException {
    if (encrypted.remaining() < RECORD_BYTES) {
      flush();
    }
    return encrypted.remaining() >= RECORD_BYTES;
  }

  private void encrypt(ByteBuffer source) throws IOException {
    SSLEngineResult result = engine.wrap(source, encrypted);
    if (result.getStatus() != Status.OK && source.hasRemaining()) {
      throw new SSLException("cannot encrypt more data: " + result.getStatus());
    }
  }

  /** Decrypts the next record; returns false if none is complete. */
  private boolean decrypt() throws IOException {
    decrypted.clear();
    try {
      Status status = engine.unwrap(received, decrypted).getStatus();
      ended |= status == Status.CLOSED;
      drained = status != Status.OK;
      return !drained;
    } finally {
      decrypted.flip();
    }
  }

  /** The other side may update its keys at any time and expect a response. */
  private void handleKeyUpdate() throws IOException {
    for (Optional<Runnable> task = task(); task.isPresent(); task = task()) {
      task.get().run();
    }
    if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && hasSpace()) {
      encrypt(NO_BYTES);
      flush();
    }
  }
}

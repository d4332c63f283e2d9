package dev.weir.test.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * A free port that stays reserved while its server starts, or is down.
 *
 * <p>A socket binds the port but never listens. The kernel then assigns the port to no other
 * socket, while a server with SO_REUSEADDR can still listen on it. Garbage collection also ends the
 * reservation.
 */
public final class ReservedPort implements AutoCloseable {
  /** The address of all test servers. */
  public static final String HOST = "127.0.0.1";

  private final Socket socket = new Socket();

  public ReservedPort() {
    try {
      socket.setReuseAddress(true);
      // The wildcard address, because BSD refuses a second bind of the same address.
      socket.bind(new InetSocketAddress(0));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot reserve a TCP port", e);
    }
  }

  /** Returns a port's address at {@link #HOST}. */
  @SuppressWarnings("AddressSelection") // The servers use IPv4, whatever this JVM prefers.
  public static InetSocketAddress socketAddress(int port) {
    return new InetSocketAddress(HOST, port);
  }

  /** Returns the port's number. */
  public int number() {
    return socket.getLocalPort();
  }

  /** Returns {@code HOST:PORT}. */
  public String address() {
    return HOST + ":" + number();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

package dev.weir.node.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Forwards TCP connections to a database, which gives it a second address. */
final class TcpForwarder implements AutoCloseable {

  private final ServerSocket listener;
  private final InetSocketAddress database;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /** Port 0 picks a free port. */
  TcpForwarder(InetAddress address, int port, InetSocketAddress database) {
    this.database = database;
    try {
      this.listener = new ServerSocket(port, 0, address);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.startVirtualThread(this::listen);
  }

  int port() {
    return listener.getLocalPort();
  }

  private void listen() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Socket behind = new Socket(database.getAddress(), database.getPort());
        sockets.add(client);
        sockets.add(behind);
        Thread.startVirtualThread(() -> copy(client, behind));
        Thread.startVirtualThread(() -> copy(behind, client));
      } catch (IOException _) {
        // Closed.
      }
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      var _ = from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // Closing both sockets propagates the disconnect.
    }
  }

  @Override
  public void close() {
    try {
      listener.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

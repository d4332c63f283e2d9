package dev.weir.node.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Forwards TCP connections to a server, which gives it a second address. */
public final class TcpForwarder implements AutoCloseable {

  private final ServerSocket listener;
  private final InetSocketAddress server;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /** Port 0 picks a free port. */
  public TcpForwarder(InetAddress address, int port, InetSocketAddress server) {
    this.server = server;
    try {
      this.listener = new ServerSocket(port, 0, address);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.startVirtualThread(this::listen);
  }

  public int port() {
    return listener.getLocalPort();
  }

  private void listen() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Socket behind = new Socket(server.getAddress(), server.getPort());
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

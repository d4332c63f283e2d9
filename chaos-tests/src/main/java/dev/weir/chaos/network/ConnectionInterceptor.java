package dev.weir.chaos.network;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Transparently redirects one host's connections to a server port to a local listener, using a
 * routing rule. Opening or closing it resets existing connections on their next packet.
 */
public final class ConnectionInterceptor implements AutoCloseable {

  /** An otherwise unused routing table. */
  private static final int TABLE = 77;

  private final NetworkNamespace host;
  private final String rule;
  private final ServerSocketChannel listener;

  private ConnectionInterceptor(NetworkNamespace host, String rule, ServerSocketChannel listener) {
    this.host = host;
    this.rule = rule;
    this.listener = listener;
  }

  static ConnectionInterceptor of(Host client, InetSocketAddress server) {
    NetworkNamespace host = client.place();
    if (host.name().isEmpty()) {
      throw WeirException.invalid("connections of this process itself cannot be intercepted");
    }
    String address = server.getAddress().getHostAddress();
    String rule =
        "to %s ipproto tcp dport %d lookup %d".formatted(address, server.getPort(), TABLE);
    try {
      ServerSocketChannel listener =
          host.inside(() -> {
            Files.writeString(Path.of("/proc/sys/net/ipv4/ip_nonlocal_bind"), "1");
            return ServerSocketChannel.open().bind(server);
          });
      if (!host.has(address)) {
        host.configure(impersonation(address, client.address()));
      }
      host.configure(List.of("rule add " + rule));
      return new ConnectionInterceptor(host, rule, listener);
    } catch (IOException e) {
      throw new WeirException(
          ErrorCode.UNAVAILABLE,
          "cannot intercept traffic from %s to %s: %s".formatted(host, server, e.getMessage()),
          e);
    }
  }

  /**
   * Gives the host the server's address, but outside the local routing table. Other traffic
   * therefore still reaches the real server.
   */
  private static List<String> impersonation(String address, String own) {
    return List.of(
        "addr add %s/32 dev lo".formatted(address),
        "route del local %s dev lo table local".formatted(address),
        "route add local %s dev lo src %s table %d".formatted(address, own, TABLE));
  }

  /** Returns the listener for redirected connections, which {@link #close} closes. */
  public ServerSocketChannel listener() {
    return listener;
  }

  @Override
  public void close() {
    host.configure(List.of("rule del " + rule));
    try {
      listener.close();
    } catch (IOException _) {
      // Already closed.
    }
  }
}

package dev.weir.node.cluster;

import java.net.Socket;
import java.net.SocketException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.SocketFactory;
import org.jgroups.util.TLS;

/**
 * JGroups' TLS, with a timeout for outgoing handshakes. JGroups holds a peer's lock during such a
 * handshake, and its only acceptor thread takes that lock too. If the peer also connects, an
 * unanswered handshake would thus block the port for good.
 */
final class TimedHandshakeTls extends TLS {

  private static final int HANDSHAKE_MILLIS = 3_000;

  @Override
  public SocketFactory createSocketFactory(SSLContext context) {
    var factory = (DefaultSocketFactory) super.createSocketFactory(context);
    factory.setSocketConfigurator(socket -> {
      setTimeout(socket, HANDSHAKE_MILLIS);
      // A read that starts before this listener runs may time out. JGroups then reconnects.
      ((SSLSocket) socket).addHandshakeCompletedListener(_ -> setTimeout(socket, 0));
    });
    return factory;
  }

  private static void setTimeout(Socket socket, int millis) {
    try {
      socket.setSoTimeout(millis);
    } catch (SocketException _) {
      // The socket is closed, which JGroups notices at its next use.
    }
  }
}

package dev.weir.node.cql;

import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Keeps the endpoint from being an open door into a node that authenticates its clients. A driver
 * needs a login that the database has checked, or a client certificate. It always needs the
 * certificate if the node shows one to the database, because the driver would otherwise act under
 * the node's identity.
 */
final class DriverAccess {
  private DriverAccess() {}

  /**
   * Returns why a connection that has finished its handshake may not be used, if there is a reason.
   */
  static Optional<String> refusal(EndpointContext context, Channel channel, DriverSession session) {
    if (context.authenticator().isOpen()) {
      return Optional.empty();
    }
    Optional<X509Certificate> certificate = certificateOf(channel);
    if (certificate.isPresent()) {
      try {
        context.authenticator().authenticate(Payload.EMPTY, certificate);
        return Optional.empty();
      } catch (WeirException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
    if (context.database().showsCertificate()) {
      return Optional.of(
          "a client certificate is required, because database.tls.certificate is set");
    }
    return session.hasLogin()
        ? Optional.empty()
        : Optional.of("a client certificate is required, because the database asks for no login");
  }

  private static Optional<X509Certificate> certificateOf(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    try {
      return tls == null
          ? Optional.empty()
          : Optional.of((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException _) {
      return Optional.empty();
    }
  }
}

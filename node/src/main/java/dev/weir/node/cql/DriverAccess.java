package dev.weir.node.cql;

import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.node.cql.upstream.Database;
import dev.weir.node.foundation.auth.ServerSecurity;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the endpoint from being an open door into a node that authenticates its clients. A driver
 * needs a login that the database has checked, or a client certificate. It always needs the
 * certificate if the node shows one to the database, because the driver would otherwise act under
 * the node's identity.
 */
final class DriverAccess {
  private static final Logger log = LoggerFactory.getLogger(DriverAccess.class);

  private final ServerSecurity security;
  private final Database database;
  private final AtomicBoolean warned = new AtomicBoolean();

  DriverAccess(ServerSecurity security, Database database) {
    this.security = security;
    this.database = database;
  }

  /**
   * Returns why a connection that has finished its handshake may not be used, if there is a reason.
   */
  Optional<String> refusal(Channel channel, DriverSession session) {
    if (security.authenticator().isOpen()) {
      return Optional.empty();
    }
    Optional<X509Certificate> certificate = certificateOf(channel);
    if (certificate.isPresent()) {
      try {
        security.authenticator().authenticate(Payload.EMPTY, certificate);
        warnOfNodeRights(certificate.orElseThrow());
        return Optional.empty();
      } catch (WeirException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
    if (database.showsCertificate()) {
      return Optional.of(
          "a client certificate is required, because database.tls.certificate is set");
    }
    return session.hasLogin()
        ? Optional.empty()
        : Optional.of("a client certificate is required, because the database asks for no login");
  }

  /** Waits for the first such driver, because drivers that only log in need no authority. */
  private void warnOfNodeRights(X509Certificate certificate) {
    if (security.drivers().isEmpty() && warned.compareAndSet(false, true)) {
      log.warn(
          "the CQL driver's certificate '{}' has all permissions on every port, because"
              + " server.tls.authorities trusts it; set cql.tls.authorities to a separate"
              + " authority",
          certificate.getSubjectX500Principal().getName());
    }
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

package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import java.util.Optional;

/**
 * TLS and authentication for the client port, the admin port and the CQL endpoint.
 *
 * @param tls encrypts and identifies the node; empty for plaintext
 * @param drivers empty if the CQL endpoint uses {@code tls}
 */
public record ServerSecurity(
    Optional<Tls> tls, ClientAuthenticator authenticator, Optional<DriverTls> drivers) {

  /** Plaintext without authentication, for loopback and closed test networks. */
  public static final ServerSecurity NONE =
      new ServerSecurity(Optional.empty(), ClientAuthenticator.open());

  /** All ports trust the same authorities. */
  public ServerSecurity(Optional<Tls> tls, ClientAuthenticator authenticator) {
    this(tls, authenticator, Optional.empty());
  }

  /** Returns the TLS of the CQL endpoint. */
  public Optional<Tls> cqlTls() {
    return drivers.map(DriverTls::tls).or(() -> tls);
  }
}

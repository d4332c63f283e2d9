package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import java.util.Optional;

/**
 * TLS and authentication for the client port, the admin port and the CQL endpoint.
 *
 * @param tls encrypts and identifies the node; empty for plaintext
 */
public record ServerSecurity(
    Optional<Tls> tls, ClientAuthenticator authenticator, EndpointSecurity endpoint) {

  /** Plaintext without authentication, for loopback and closed test networks. */
  public static final ServerSecurity NONE =
      new ServerSecurity(Optional.empty(), ClientAuthenticator.open());

  /** For a node without a CQL endpoint. */
  public ServerSecurity(Optional<Tls> tls, ClientAuthenticator authenticator) {
    this(tls, authenticator, EndpointSecurity.NONE);
  }
}

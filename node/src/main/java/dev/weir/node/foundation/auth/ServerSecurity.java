package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import java.util.Optional;

/**
 * TLS and authentication for both the client port and the admin port.
 *
 * @param tls encrypts and identifies the node; empty for plaintext
 */
public record ServerSecurity(Optional<Tls> tls, ClientAuthenticator authenticator) {

  /** Plaintext without authentication, for loopback and closed test networks. */
  public static final ServerSecurity NONE =
      new ServerSecurity(Optional.empty(), ClientAuthenticator.open());
}

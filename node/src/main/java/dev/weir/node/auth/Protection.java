package dev.weir.node.auth;

import dev.weir.client.tls.Tls;
import java.util.Optional;

/**
 * TLS and authentication for both the client port and the admin port.
 *
 * @param tls encrypts and identifies the node; empty for plaintext
 */
public record Protection(Optional<Tls> tls, Guard guard) {

  /** Plaintext without authentication, for loopback and closed test networks. */
  public static final Protection NONE = new Protection(Optional.empty(), Guard.open());
}

package dev.weir.node;

import dev.weir.client.tls.Tls;
import dev.weir.node.auth.AccessConfig;
import dev.weir.node.auth.ClientAuthenticator;
import dev.weir.node.auth.ServerSecurity;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The node's encryption and authentication.
 *
 * @param tls empty disables encryption
 * @param access empty disables authentication
 */
record SecurityConfig(Optional<Tls> tls, Optional<AccessConfig> access) {

  /** Neither encryption nor authentication. */
  static final SecurityConfig NONE = new SecurityConfig(Optional.empty(), Optional.empty());

  /** Whether connections are both encrypted and authenticated. */
  boolean isProtected() {
    return tls.isPresent() && access.isPresent();
  }

  /** Returns the TLS context for cluster traffic; empty without {@code server.tls.authorities}. */
  Optional<SSLContext> clusterContext() {
    return tls.filter(Tls::hasAuthorities).map(Tls::lasting);
  }

  /** Loads the keys. Blocks while it reads the files. */
  ServerSecurity protection(InstantSource wall) {
    return new ServerSecurity(
        tls,
        access
            .map(some -> ClientAuthenticator.of(some, wall))
            .orElseGet(ClientAuthenticator::open));
  }
}

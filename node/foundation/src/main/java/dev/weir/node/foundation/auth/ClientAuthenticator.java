package dev.weir.node.foundation.auth;

import dev.weir.client.pem.Pem;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Authenticates clients by access token or certificate. {@link #refresh} reloads keys and
 * revocations; changes also apply to connected clients.
 */
public final class ClientAuthenticator {

  /** Bounded because each key costs a signature check. A key rotation needs two. */
  private static final int MAX_KEYS = 8;

  private final Optional<AccessConfig> config;
  private final InstantSource wall;

  /** Empty if authentication is disabled. */
  private volatile Optional<AuthPolicy> policy = Optional.empty();

  private ClientAuthenticator(Optional<AccessConfig> config, InstantSource wall) {
    this.config = config;
    this.wall = wall;
  }

  /** Returns an authenticator that allows everything, for loopback and closed test networks. */
  public static ClientAuthenticator open() {
    return new ClientAuthenticator(Optional.empty(), InstantSource.fixed(Instant.EPOCH));
  }

  /**
   * Creates an authenticator. Blocks while it reads the files.
   *
   * @throws WeirException FILE_UNREADABLE
   */
  public static ClientAuthenticator of(AccessConfig config, InstantSource wall) {
    ClientAuthenticator authenticator = new ClientAuthenticator(Optional.of(config), wall);
    authenticator.refresh();
    return authenticator;
  }

  /** Whether authentication is disabled. */
  public boolean isOpen() {
    return config.isEmpty();
  }

  /**
   * Reloads keys and revocations. Blocks.
   *
   * @throws WeirException FILE_UNREADABLE for the first unusable file. Its previous content stays
   *     in force; the other file is still reloaded
   */
  public void refresh() {
    if (config.isEmpty()) {
      return;
    }
    AccessConfig files = config.get();
    List<WeirException> problems = new ArrayList<>();
    List<PublicKey> keys = latest(() -> keys(files), policy.map(AuthPolicy::keys), problems);
    Revocations revoked =
        latest(files.revoked()::refresh, policy.map(AuthPolicy::revoked), problems);
    int version = policy.map(AuthPolicy::version).orElse(0);
    if (policy.isEmpty() || !policy.get().hasRead(keys, revoked)) {
      policy = Optional.of(new AuthPolicy(files, keys, revoked, version + 1));
    }
    if (!problems.isEmpty()) {
      throw problems.getFirst();
    }
  }

  private static <T> T latest(Supplier<T> file, Optional<T> before, List<WeirException> problems) {
    try {
      return file.get();
    } catch (WeirException e) {
      problems.add(e);
      return before.orElseThrow(() -> e);
    }
  }

  /**
   * Authenticates a client.
   *
   * @param credentials an access token; empty for none
   * @param certificate already verified by TLS; used only without an access token
   * @throws WeirException UNAUTHENTICATED, with the reason
   */
  public AuthenticatedClient authenticate(
      Payload credentials, Optional<X509Certificate> certificate) {
    AuthPolicy current = policy.orElseThrow();
    if (credentials.size() > 0) {
      return current.authenticate(credentials, wall.millis());
    }
    return certificate
        .map(shown -> current.authenticate(shown, wall.millis()))
        .orElseThrow(() ->
            new WeirException(
                ErrorCode.UNAUTHENTICATED, "an access token or a client certificate is required"));
  }

  /**
   * Checks that an earlier authentication is still valid.
   *
   * @param credentials the access token of that authentication
   * @param certificate the certificate of that authentication
   * @return the same result, or a new one if keys or revocations have changed
   * @throws WeirException UNAUTHENTICATED if expired or revoked; DRAINING if the client must
   *     reconnect with a newer certificate
   */
  public AuthenticatedClient revalidate(
      AuthenticatedClient principal, Payload credentials, Optional<X509Certificate> certificate) {
    if (wall.millis() > principal.untilMillis()) {
      throw credentials.size() > 0
          ? new WeirException(ErrorCode.UNAUTHENTICATED, "the access token has expired")
          : new WeirException(ErrorCode.DRAINING, "the certificate has expired: connect again");
    }
    return policy.orElseThrow().version() == principal.version()
        ? principal
        : authenticate(credentials, certificate);
  }

  private static List<PublicKey> keys(AccessConfig config) {
    List<PublicKey> keys = config.keys().map(Pem::publicKeys).orElse(List.of());
    if (keys.size() > MAX_KEYS
        || !keys.stream().allMatch(key -> SignatureAlgorithm.of(key).isPresent())) {
      throw new WeirException(
          ErrorCode.FILE_UNREADABLE,
          "%s: use 1 to %d keys of Ed25519 or P-256"
              .formatted(config.keys().orElseThrow(), MAX_KEYS));
    }
    return keys;
  }
}

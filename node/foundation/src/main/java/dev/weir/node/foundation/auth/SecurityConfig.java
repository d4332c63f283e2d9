package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The node's encryption and authentication.
 *
 * @param tls empty disables encryption
 * @param privateKey the file with the private key of {@code tls}
 * @param local present if the node guards its loopback ports by itself; {@code tls} and {@code
 *     access} then use this secret, whose file only {@link #createLocalSecret} reads
 * @param access empty disables authentication
 * @param revoked also holds for the cluster's own key stores, which need no {@code access}
 */
public record SecurityConfig(
    Optional<Tls> tls,
    Optional<Path> privateKey,
    Optional<LocalSecret> local,
    Optional<AccessConfig> access,
    RevocationList revoked,
    EndpointSecurity endpoint) {

  public static final ConfigSection KEYS = new ConfigSection("TLS");

  /** The shortest way to protect a node, for error messages. */
  public static final String SECRET_ADVICE =
      "run 'weir secret create FILE' once and set secret-file on all hosts";

  public static final ConfigKey<Optional<Path>> SECRET =
      KEYS.path("secret-file")
          .help(
              "The file of weir secret create, the same on all hosts. It protects the admin,"
                  + " cluster, bridge and client ports with mutual TLS, in place of server.tls."
                  + " Reloaded on change.");
  public static final ConfigKey<Optional<Path>> CERTIFICATE =
      KEYS.path("server.tls.certificate")
          .help(
              "A PEM file with this node's certificate chain. Without it, secret-file or the"
                  + " local secret, the client and admin ports are not encrypted. Reloaded on"
                  + " change.");
  public static final ConfigKey<Optional<Path>> KEY =
      KEYS.path("server.tls.key")
          .help("A PEM file with that certificate's private key. Reloaded on change.");
  public static final ConfigKey<Optional<Path>> AUTHORITIES =
      KEYS.path("server.tls.authorities")
          .help(
              "A PEM file with the authorities of all nodes' certificates. Any certificate"
                  + " that they sign has all permissions. Reloaded on change.");
  public static final ConfigKey<Optional<Path>> DRIVER_AUTHORITIES =
      KEYS.path("cql.tls.authorities")
          .help(
              "A PEM file with the authorities of CQL drivers' certificates, which no other port"
                  + " accepts. They must differ from server.tls.authorities. If empty, the"
                  + " endpoint asks drivers for no certificate. Reloaded on change.");

  public static final ConfigKey<Optional<Path>> ENDPOINT_CERTIFICATE =
      KEYS.path("cql.tls.certificate")
          .help(
              "A PEM file with the certificate chain that CQL drivers see. If empty,"
                  + " server.tls.certificate. Reloaded on change.");
  public static final ConfigKey<Optional<Path>> ENDPOINT_KEY =
      KEYS.path("cql.tls.key")
          .help("A PEM file with that certificate's private key. Reloaded on change.");
  static final ConfigKey<List<String>> ENDPOINT_PROTOCOLS =
      KEYS.parsed("cql.tls.min-version", "1.2", "1.2 or 1.3", DriverTls::protocolsFrom)
          .help("The oldest TLS version of CQL drivers. All other connections to a node use 1.3.");
  static final ConfigKey<Boolean> PLAINTEXT =
      KEYS.flag("cql.plaintext", false)
          .help(
              "Lets CQL drivers connect without TLS, also beyond loopback. Passwords and rows then"
                  + " travel unencrypted, so use it only in a private network or a mesh.");

  /**
   * Reads the keys and loads their files, so that a bad file is reported before the node starts.
   *
   * @param needsGuard whether the node has rights in the database that open ports would lend
   */
  public static SecurityConfig read(Settings settings, boolean needsGuard) {
    RevocationList revoked = RevocationList.read(settings);
    if (needsGuard
        && Stream.of(SECRET, CERTIFICATE, KEY, AUTHORITIES, AccessConfig.ISSUER_KEYS)
            .allMatch(key -> settings.get(key).isEmpty())) {
      return guardedBy(LocalSecret.ofUser(), settings, revoked);
    }
    Optional<Tls> tls =
        settings
            .get(SECRET)
            .map(file -> readSecret(settings, file, revoked))
            .or(() -> readCertificate(settings, revoked));
    boolean authenticates =
        Stream.of(SECRET, AUTHORITIES, AccessConfig.ISSUER_KEYS)
            .anyMatch(key -> settings.get(key).isPresent());
    if (needsGuard && !authenticates && tls.isPresent()) {
      settings.reject(
          CERTIFICATE,
          "a certificate alone admits every caller to the node's rights in the database: also set"
              + " server.tls.authorities or auth.keys; or move it to cql.tls, if it is for drivers;"
              + " or set insecure: true in a closed test network");
    }
    if (!authenticates && settings.get(DRIVER_AUTHORITIES).isPresent()) {
      settings.reject(
          DRIVER_AUTHORITIES,
          "the node authenticates no client: also set secret-file, server.tls.authorities or"
              + " auth.keys");
    }
    if (authenticates
        && Stream.of(SECRET, CERTIFICATE, KEY).allMatch(key -> settings.get(key).isEmpty())) {
      settings.reject(
          CERTIFICATE, "authentication needs TLS: " + SECRET_ADVICE + ", or name a certificate");
    }
    return new SecurityConfig(
        tls,
        settings.get(SECRET).or(() -> settings.get(KEY)),
        Optional.empty(),
        tls.filter(_ -> authenticates).map(_ -> AccessConfig.read(settings, revoked)),
        revoked,
        EndpointSecurity.read(settings));
  }

  private static SecurityConfig guardedBy(
      LocalSecret local, Settings settings, RevocationList revoked) {
    return new SecurityConfig(
        Optional.of(revoked.applyTo(Tls.ofSecret(local.file()))),
        Optional.of(local.file()),
        Optional.of(local),
        Optional.of(AccessConfig.read(settings, revoked).withKeys(local.file())),
        revoked,
        EndpointSecurity.read(settings));
  }

  /** Creates and loads the {@link #local} secret, if the node has one. Blocks. */
  public void createLocalSecret() {
    local.ifPresent(secret -> {
      secret.create();
      tls.orElseThrow().refresh();
    });
  }

  private static Tls readSecret(Settings settings, Path file, RevocationList revoked) {
    if (Stream.of(CERTIFICATE, KEY, AUTHORITIES).anyMatch(key -> settings.get(key).isPresent())) {
      settings.reject(
          SECRET,
          "set either secret-file or server.tls; a certificate for drivers belongs in cql.tls");
    }
    if (SecretFile.isWorldReadable(file)) {
      settings.reject(
          SECRET,
          "every user can read this file, which grants full rights: protect it with chmod o-r");
    }
    Tls tls = revoked.applyTo(Tls.ofSecret(file));
    settings.tryLoading(SECRET, tls::refresh);
    return tls;
  }

  private static Optional<Tls> readCertificate(Settings settings, RevocationList revoked) {
    Optional<Tls> tls =
        tlsOf(settings, CERTIFICATE, KEY, settings.get(AUTHORITIES)).map(revoked::applyTo);
    tls.ifPresent(some -> settings.tryLoading(CERTIFICATE, some::refresh));
    return tls;
  }

  /** Returns empty unless both keys are set. Reads no file. */
  static Optional<Tls> tlsOf(
      Settings settings,
      ConfigKey<Optional<Path>> certificate,
      ConfigKey<Optional<Path>> key,
      Optional<Path> authorities) {
    if (!settings.bothOrNeither(certificate, key)) {
      return Optional.empty();
    }
    Tls trust = authorities.map(Tls::trusting).orElseGet(Tls::systemDefault);
    return settings
        .get(certificate)
        .map(file -> trust.withCertificate(file, settings.get(key).orElseThrow()));
  }

  /** Whether the operator has set up TLS. Other hosts lack a {@link #local} secret. */
  public boolean isEncrypted() {
    return tls.isPresent() && local.isEmpty();
  }

  /** Whether nodes on any host can prove to each other that they are nodes. */
  public boolean authenticatesNodes() {
    return isEncrypted() && tls.filter(Tls::hasAuthorities).isPresent();
  }

  /** Whether connections from any host are both encrypted and authenticated. */
  public boolean isProtected() {
    return isEncrypted() && access.isPresent();
  }

  /** Loads the keys. Blocks while it reads the files. */
  public ServerSecurity load(InstantSource wall) {
    return new ServerSecurity(
        tls,
        access.map(some -> ClientAuthenticator.of(some, wall)).orElseGet(ClientAuthenticator::open),
        endpoint);
  }
}

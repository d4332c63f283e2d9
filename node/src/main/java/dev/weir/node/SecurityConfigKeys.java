package dev.weir.node;

import dev.weir.client.tls.Tls;
import dev.weir.messages.WeirException;
import dev.weir.node.auth.AccessConfig;
import dev.weir.node.auth.ClientAuthenticator;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import dev.weir.node.config.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The keys {@code server.tls.*} and {@code auth.*}: how clients, operators and nodes prove to each
 * other who they are. Their files are read, so that a mistake is found before a node starts.
 */
final class SecurityConfigKeys {

  static final ConfigKey<String> CERTIFICATE =
      ConfigKeys.text(
          "server.tls.certificate",
          "",
          "A PEM file with this node's certificate, and those between it and an authority; if"
              + " empty, nothing is encrypted. Read again when it changes, as all files here.");

  static final ConfigKey<String> KEY =
      ConfigKeys.text(
          "server.tls.key",
          "",
          "A PEM file with that certificate's key, which nobody else may read.");

  static final ConfigKey<String> AUTHORITIES =
      ConfigKeys.text(
          "server.tls.authorities",
          "",
          "A PEM file with the certificates that sign those of all nodes. Whoever proves himself by"
              + " one that they signed may do everything, as nodes must.");

  static final ConfigKey<String> ISSUERS =
      ConfigKeys.text(
          "auth.keys",
          "",
          "A PEM file with the public keys, Ed25519 or P-256, of those who issue access tokens: the"
              + " new one beside the old one while they change.");

  static final ConfigKey<String> REVOKED =
      ConfigKeys.text(
          "auth.revoked",
          "",
          "A file with what counts no more, one a line: an access token's jti or sub, a"
              + " certificate's serial number or subject.");

  static final ConfigKey<String> AUDIENCE =
      ConfigKeys.text("auth.audience", "weir", "For whom access tokens must be issued (aud).");

  static final ConfigKey<Duration> LEEWAY =
      ConfigKeys.duration(
          "auth.leeway", "10s", "0s", "5m", "How far the issuer's clock may be from this node's.");

  static final ConfigKey<Duration> LONGEST_LIFE =
      ConfigKeys.duration(
          "auth.longest-life",
          "1d",
          "1m",
          "3650d",
          "The most that an access token may have left: one that lasts longer is refused.");

  static final List<ConfigKey<?>> OWN =
      List.of(CERTIFICATE, KEY, AUTHORITIES, ISSUERS, REVOKED, AUDIENCE, LEEWAY, LONGEST_LIFE);

  private SecurityConfigKeys() {}

  /** Whatever is wrong with the files is noted. */
  static SecurityConfig read(Settings settings) {
    Optional<Path> certificate = path(settings, CERTIFICATE);
    Optional<Path> key = path(settings, KEY);
    Optional<Path> authorities = path(settings, AUTHORITIES);
    Optional<Path> issuers = path(settings, ISSUERS);
    if (certificate.isPresent() != key.isPresent()) {
      settings.reject(certificate.isEmpty() ? CERTIFICATE : KEY, "name both files, or neither");
      return SecurityConfig.NONE;
    }
    if (certificate.isEmpty() || key.isEmpty()) {
      if (authorities.isPresent() || issuers.isPresent()) {
        settings.reject(CERTIFICATE, "nobody can prove who he is in the clear: name a certificate");
      }
      return SecurityConfig.NONE;
    }
    Tls tls =
        authorities
            .map(Tls::trusting)
            .orElseGet(Tls::usual)
            .withCertificate(certificate.get(), key.get());
    check(settings, CERTIFICATE, tls::refresh);
    return new SecurityConfig(
        Optional.of(tls), authorities.or(() -> issuers).map(some -> access(settings, issuers)));
  }

  private static AccessConfig access(Settings settings, Optional<Path> issuers) {
    AccessConfig access =
        new AccessConfig(
            issuers,
            path(settings, REVOKED),
            settings.get(AUDIENCE),
            settings.get(LEEWAY),
            settings.get(LONGEST_LIFE));
    check(settings, ISSUERS, () -> ClientAuthenticator.of(access, InstantSource.system()));
    return access;
  }

  static Optional<Path> path(Settings settings, ConfigKey<String> key) {
    return Optional.of(settings.get(key))
        .filter(name -> !name.isEmpty())
        .map(Path::of)
        .map(Path::toAbsolutePath);
  }

  static void check(Settings settings, ConfigKey<String> key, Runnable reading) {
    try {
      reading.run();
    } catch (WeirException e) {
      settings.reject(key, String.valueOf(e.getMessage()));
    }
  }
}

package dev.weir.node.foundation.auth;

import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** Settings for verifying access tokens and for revoking credentials. */
public record AccessConfig(
    Optional<Path> keys,
    RevocationList revoked,
    String audience,
    Duration leeway,
    Duration longestLife) {

  public static final ConfigSection KEYS = new ConfigSection("Access tokens");

  static final ConfigKey<Optional<Path>> ISSUER_KEYS =
      KEYS.path("auth.keys")
          .help(
              "A PEM file with the token issuers' public keys, Ed25519 or P-256. List both keys"
                  + " during a rotation. If empty, the key of secret-file or of the local secret;"
                  + " without either, access tokens are off. Reloaded on change.");
  static final ConfigKey<Optional<Path>> REVOKED =
      KEYS.path("auth.revoked")
          .help(
              "A file with one revocation per line: a token's jti or sub, or a"
                  + " certificate's serial number or subject. Reloaded on change.");
  private static final ConfigKey<String> AUDIENCE =
      KEYS.text("auth.audience", "weir").help("The required aud claim of access tokens.");
  private static final ConfigKey<Duration> LEEWAY =
      KEYS.duration("auth.leeway", "10s", "0s", "5m")
          .help(
              "The tolerated difference between the issuer's clock and this node's. Raise it if"
                  + " new tokens are rejected as not yet valid.");
  public static final Duration DEFAULT_LONGEST_LIFE = Duration.ofDays(1);

  private static final ConfigKey<Duration> LONGEST_LIFE =
      KEYS.duration("auth.longest-life", DEFAULT_LONGEST_LIFE.toDays() + "d", "1m", "3650d")
          .help(
              "Access tokens with a longer remaining lifetime are rejected. This limits the"
                  + " use of a stolen token.");

  /** Reads the {@link #KEYS} and checks their files. */
  static AccessConfig read(Settings settings, RevocationList revoked) {
    ConfigKey<Optional<Path>> source =
        settings.get(ISSUER_KEYS).isEmpty() && settings.get(SecurityConfig.SECRET).isPresent()
            ? SecurityConfig.SECRET
            : ISSUER_KEYS;
    AccessConfig config =
        new AccessConfig(
            settings.get(source),
            revoked,
            settings.get(AUDIENCE),
            settings.get(LEEWAY),
            settings.get(LONGEST_LIFE));
    settings.tryLoading(source, () -> ClientAuthenticator.of(config, InstantSource.system()));
    return config;
  }

  AccessConfig withKeys(Path file) {
    return new AccessConfig(Optional.of(file), revoked, audience, leeway, longestLife);
  }
}

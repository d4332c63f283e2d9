package dev.weir.node.cli.command;

import dev.weir.client.ClientConfig;
import dev.weir.client.TokenFile;
import dev.weir.client.tls.Tls;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.auth.LocalSecret;
import dev.weir.node.foundation.text.ShellQuoting;
import dev.weir.topology.NodeAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mixin with the TLS and access token options. Each defaults to an environment variable. */
public final class SecurityOptions {

  private static final String SECRET = "WEIR_SECRET_FILE";
  private static final String AUTHORITIES = "WEIR_TLS_CA";
  private static final String CERTIFICATE = "WEIR_TLS_CERTIFICATE";
  private static final String KEY = "WEIR_TLS_KEY";
  private static final String TOKEN = "WEIR_TOKEN_FILE";

  @Option(
      names = "--secret",
      paramLabel = "FILE",
      description = "The nodes' secret file (default: $WEIR_SECRET_FILE).")
  private @Nullable Path secret;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description =
          "Use TLS and trust the CA certificates in this PEM file (default: $WEIR_TLS_CA).")
  private @Nullable Path authorities;

  @Option(
      names = "--tls-certificate",
      paramLabel = "FILE",
      hidden = true,
      description = "Client certificate in PEM (default: $WEIR_TLS_CERTIFICATE).")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      hidden = true,
      description = "Private key of the client certificate (default: $WEIR_TLS_KEY).")
  private @Nullable Path key;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with an access token (default: $WEIR_TOKEN_FILE).")
  private @Nullable Path token;

  /**
   * Checks the combination of options and returns the client's settings. Without a TLS option,
   * these have the user's local secret if it guards one of the {@code nodes}.
   */
  public ClientConfig.Security resolve(CommandContext context, List<NodeAddress> nodes) {
    Optional<Tls> tls = tls(context).or(() -> LocalSecret.guarding(nodes).map(Tls::ofSecret));
    Optional<Path> tokenFile = path(context, token, TOKEN);
    if (tls.isEmpty() && (tokenFile.isPresent() || path(context, key, KEY).isPresent())) {
      throw WeirException.invalid("credentials are sent only over TLS; add --tls-ca");
    }
    Supplier<Payload> credentials =
        tokenFile
            .<Supplier<Payload>>map(TokenFile::new)
            .orElseGet(ClientConfig.Security.NONE::credentials);
    return new ClientConfig.Security(tls, credentials);
  }

  /** An option overrides the variables. Among those, the secret comes last. */
  private Optional<Tls> tls(CommandContext context) {
    if (secret != null) {
      if (authorities != null || certificate != null || key != null) {
        throw WeirException.invalid("give either --secret or the --tls options");
      }
      return Optional.of(Tls.ofSecret(secret));
    }
    Optional<Path> certificateFile = path(context, certificate, CERTIFICATE);
    Optional<Path> keyFile = path(context, key, KEY);
    if (certificateFile.isPresent() != keyFile.isPresent()) {
      throw WeirException.invalid("--tls-certificate and --tls-key must be given together");
    }
    Optional<Tls> trusting = path(context, authorities, AUTHORITIES).map(Tls::trusting);
    return certificateFile.isPresent()
        ? trusting.map(tls -> tls.withCertificate(certificateFile.get(), keyFile.orElseThrow()))
        : trusting.or(() -> secretFile(context).map(Tls::ofSecret));
  }

  private static Optional<Path> secretFile(CommandContext context) {
    return path(context, null, SECRET).filter(file -> !file.toString().isEmpty());
  }

  private static Optional<Path> path(
      CommandContext context, @Nullable Path given, String variable) {
    return Optional.ofNullable(given)
        .or(() -> Optional.ofNullable(context.environment().get(variable)).map(Path::of));
  }

  /** Returns the given options for use in a suggested command, each with a leading space. */
  public String asGiven() {
    return formatOption("--secret", secret)
        + formatOption("--tls-ca", authorities)
        + formatOption("--tls-certificate", certificate)
        + formatOption("--tls-key", key)
        + formatOption("--token-file", token);
  }

  private static String formatOption(String option, @Nullable Path value) {
    return value == null ? "" : " %s %s".formatted(option, ShellQuoting.quoted(value.toString()));
  }
}

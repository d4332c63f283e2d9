package dev.weir.node.cli.command;

import dev.weir.messages.WeirException;
import java.io.Console;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Mixin with the login and the TLS files by which a proxy reaches its database. */
public final class DatabaseOptions {
  @Option(
      names = {"-u", "--username"},
      paramLabel = "NAME",
      description = "A login for listing the database's nodes. It needs no permission.")
  private String username = "";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with that login's password (default: ask at the terminal).")
  private String passwordFile = "";

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "Use TLS to the database, and trust the CA certificates in this PEM file.")
  private String authorities = "";

  @Option(
      names = "--tls-certificate",
      paramLabel = "FILE",
      description = "Client certificate for the database, in PEM.")
  private String certificate = "";

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "Private key of that certificate.")
  private String key = "";

  /** Returns the keys of the options that were given. */
  public Map<String, String> flags() {
    Map<String, String> flags = new LinkedHashMap<>();
    flags.put("database.username", username);
    flags.put("database.password-file", passwordFile);
    flags.put("database.tls.authorities", authorities);
    flags.put("database.tls.certificate", certificate);
    flags.put("database.tls.key", key);
    flags.values().removeIf(String::isEmpty);
    return flags;
  }

  public boolean lacksUsername() {
    return username.isEmpty() && !passwordFile.isEmpty();
  }

  /** Asks at the terminal, and throws {@code INVALID_ARGUMENT} without one. */
  public static Optional<String> askPassword(CommandContext context) {
    Console terminal = context.isInteractive() ? System.console() : null;
    char[] password = terminal == null ? null : terminal.readPassword("Password: ");
    if (password == null || password.length == 0) {
      throw WeirException.invalid(
          "--username needs a password: type it at a terminal, or add --password-file");
    }
    return Optional.of(new String(password));
  }
}

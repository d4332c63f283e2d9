package dev.weir.node.cli.admin;

import dev.weir.messages.WeirException;
import dev.weir.node.CqlTrial;
import dev.weir.node.admin.CqlView;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.config.NodeConfig;
import dev.weir.node.foundation.config.ConfigException;
import dev.weir.node.foundation.config.ConfigProblem;
import dev.weir.node.store.driver.StoreConnection;
import java.io.Console;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Mixin that turns the arguments of {@code weir cql try} into a node's settings. */
final class TrialOptions {
  /** The keys that have an argument, which an error then names in their place. */
  private static final Map<String, String> ARGUMENTS =
      Map.of(
          "database.contact-points",
          "the address",
          "database.username",
          "--username",
          "database.password-file",
          "--password-file",
          "database.tls.authorities",
          "--tls-ca",
          "database.tls.certificate",
          "--tls-certificate",
          "database.tls.key",
          "--tls-key",
          "cql.listen",
          "--listen",
          "cql.share",
          "--share");

  private static final Pattern SETTABLE =
      Pattern.compile("(cql|auth|server\\.tls|database\\.tls)\\..+|insecure");
  private static final Pattern YAML_SWITCH =
      Pattern.compile("(?:[Ss]et )?([a-z.-]+): (true|false)");

  @Parameters(
      paramLabel = "DATABASE[:PORT]",
      description = "A database node (default port: 9042). The endpoint uses its data centre.")
  private String database = "";

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "Address for your driver (default: 127.0.0.1:9142).")
  private String listen = "127.0.0.1:9142";

  @Option(names = "--share", description = "Coalesce identical reads into one query.")
  private boolean share;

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

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Set a key of cql, auth, server.tls or database.tls, or insecure. Repeatable.")
  private Map<String, String> settings = new LinkedHashMap<>();

  String database() {
    return database;
  }

  /** Starts the endpoint. Blocks. The environment is ignored, because it may describe a node. */
  CqlTrial start(CommandContext context) {
    Map<String, String> flags = flags();
    try {
      NodeConfig config = NodeConfig.read(Optional.empty(), Map.of(), flags);
      StoreConnection connection = config.store().connection();
      boolean asks = !username.isEmpty() && passwordFile.isEmpty();
      return new CqlTrial(config, asks ? connection.as(askLogin(context)) : connection);
    } catch (ConfigException e) {
      throw WeirException.invalid(
          e.problems().stream().map(TrialOptions::describe).collect(Collectors.joining("; ")));
    } catch (WeirException e) {
      throw switch (e.code()) {
        case INVALID_ARGUMENT -> e;
        case PORT_TAKEN -> e.withAdvice("Choose a free address of this machine with --listen.");
        default ->
            new WeirException(e.code(), inArguments(e.getMessage()), e)
                .withAdvice(inArguments(e.advice()));
      };
    }
  }

  private Map<String, String> flags() {
    for (String name : settings.keySet()) {
      if (ARGUMENTS.containsKey(name)) {
        throw WeirException.invalid("--set %s: use %s".formatted(name, ARGUMENTS.get(name)));
      }
      if (!SETTABLE.matcher(name).matches()) {
        throw WeirException.invalid("--set %s has no effect without a node".formatted(name));
      }
    }
    if (username.isEmpty() && !passwordFile.isEmpty()) {
      throw WeirException.invalid("--password-file needs --username");
    }
    if (listen.isBlank()) {
      throw WeirException.invalid("--listen is empty: use HOST:PORT");
    }
    Map<String, String> flags = new LinkedHashMap<>(settings);
    flags.put("database.contact-points", database);
    flags.put("database.username", passwordFile.isEmpty() ? "" : username);
    flags.put("database.password-file", passwordFile);
    flags.put("database.tls.authorities", authorities);
    flags.put("database.tls.certificate", certificate);
    flags.put("database.tls.key", key);
    flags.put("cql.listen", listen);
    flags.put("cql.share", share ? CqlView.ON : CqlView.MEASURE);
    flags.putIfAbsent("cql.protect", CqlView.MEASURE);
    // A node's own ports stay closed, so their defaults must not collide with --listen.
    flags.put("listen", "127.0.0.1:0");
    flags.put("admin.listen", "127.0.0.1:0");
    return flags;
  }

  private StoreConnection.Login askLogin(CommandContext context) {
    Console terminal = context.isInteractive() ? System.console() : null;
    char[] password = terminal == null ? null : terminal.readPassword("Password: ");
    if (password == null || password.length == 0) {
      throw WeirException.invalid(
          "--username needs a password: type it at a terminal, or add --password-file");
    }
    return new StoreConnection.Login(username, new String(password));
  }

  private static String describe(ConfigProblem problem) {
    return "%s '%s': %s"
        .formatted(inArguments(problem.key()), problem.value(), inArguments(problem.allowed()));
  }

  private static String inArguments(String text) {
    String named = YAML_SWITCH.matcher(text).replaceAll("add --set $1=$2");
    for (Map.Entry<String, String> argument : ARGUMENTS.entrySet()) {
      named = named.replace(argument.getKey(), argument.getValue());
    }
    return named;
  }
}

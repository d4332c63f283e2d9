package dev.weir.node.cli.command;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.config.ConfigException;
import dev.weir.node.foundation.config.ConfigProblem;
import dev.weir.node.foundation.text.MultilineError;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The options of a proxy's command that stand for configuration keys. Errors name the option,
 * because the user has not typed the key.
 */
public final class KeyOptions {
  private static final Pattern YAML_SWITCH =
      Pattern.compile("(?:[Ss]et )?([a-z.-]+): (true|false)");

  private final Map<String, String> options =
      new TreeMap<>(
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
              "--listen"));

  /** Adds a command's own options, by key, to those that all such commands have. */
  public KeyOptions(Map<String, String> own) {
    options.putAll(own);
  }

  public Optional<String> of(String key) {
    return Optional.ofNullable(options.get(key));
  }

  public WeirException translate(WeirException error) {
    if (error instanceof ConfigException invalid) {
      return WeirException.invalid(
          invalid.problems().stream().map(this::describe).collect(Collectors.joining("; ")));
    }
    return error.code() == ErrorCode.INVALID_ARGUMENT || error instanceof MultilineError
        ? error
        : new WeirException(error.code(), inOptions(error.getMessage()), error)
            .withAdvice(inOptions(error.advice()));
  }

  public String describe(ConfigProblem problem) {
    return "%s '%s': %s"
        .formatted(inOptions(problem.key()), problem.value(), inOptions(problem.allowed()));
  }

  private String inOptions(String text) {
    String named =
        YAML_SWITCH
            .matcher(text)
            .replaceAll(flag -> "add " + of(flag.group(1)).orElse("--set $1=$2"));
    for (Map.Entry<String, String> option : options.entrySet()) {
      named = named.replace(option.getKey(), option.getValue());
    }
    return named;
  }
}

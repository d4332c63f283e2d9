package dev.weir.node.foundation.config;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.text.SpellingSuggestions;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.source.yaml.YamlConfigSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Merges the YAML file, the environment and the flags, and finds unknown keys in them. */
final class ConfigSources {

  /** Variables that belong to the launcher and the command line. */
  private static final Set<String> OTHER_VARIABLES =
      Set.of(
          "WEIR_CONTACT",
          "WEIR_ADMIN",
          "WEIR_TLS_CA",
          "WEIR_TLS_CERTIFICATE",
          "WEIR_TLS_KEY",
          "WEIR_TOKEN_FILE",
          "WEIR_JAVA_OPTS",
          "WEIR_HEAP",
          "WEIR_HOME");

  /**
   * Variables that Kubernetes injects for a Service named weir or weir-something, such as {@code
   * WEIR_SERVICE_HOST} and {@code WEIR_PORT_7400_TCP_ADDR}.
   */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(
          "WEIR_(\\w+_)?(SERVICE_HOST|SERVICE_PORT(_\\w+)?"
              + "|PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)");

  /** Replaces the value of an unknown key, which might be a password. */
  private static final String HIDDEN = "***";

  private static final String ENVIRONMENT = "environment";
  private static final String FLAGS = "flags";

  /**
   * Silenced, because SnakeYAML prints a duplicate key unescaped. {@link YamlKeyLines} reports it.
   * SnakeYAML names its logger after SmallRye's subclass.
   */
  private static final Logger YAML_LOG = Logger.getLogger(YamlConfigSource.class.getPackageName());

  static {
    YAML_LOG.setLevel(Level.OFF);
  }

  private final SmallRyeConfig config;
  private final List<ConfigKey<?>> keys;
  private final Map<String, String> environment;
  private final YamlKeyLines lines;
  private final List<ConfigProblem> problems = new ArrayList<>();

  private ConfigSources(
      SmallRyeConfig config,
      List<ConfigKey<?>> keys,
      Map<String, String> environment,
      YamlKeyLines lines) {
    this.config = config;
    this.lines = lines;
    this.keys = keys;
    this.environment = environment;
  }

  static Settings merge(
      List<ConfigKey<?>> keys,
      Optional<ConfigFile> file,
      Map<String, String> environment,
      Map<String, String> flags) {
    Map<String, String> variables = new TreeMap<>(environment);
    variables
        .keySet()
        .removeIf(
            name -> !name.startsWith(ConfigKey.VARIABLE_PREFIX) || OTHER_VARIABLES.contains(name));
    Set<String> known = variablesOf(keys);
    variables
        .keySet()
        .removeIf(name -> !known.contains(name) && SERVICE_LINK.matcher(name).matches());
    Map<String, String> bare = new HashMap<>();
    variables.forEach(
        (name, value) -> bare.put(name.substring(ConfigKey.VARIABLE_PREFIX.length()), value));
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder()
            .withSources(new EnvConfigSource(bare, 300))
            .withSources(new PropertiesConfigSource(flags, FLAGS, 400));
    file.ifPresent(yaml -> builder.withSources(parse(yaml)));
    YamlKeyLines lines = YamlKeyLines.of(file.orElse(new ConfigFile("", "")));
    ConfigSources sources = new ConfigSources(builder.build(), keys, variables, lines);
    sources.problems.addAll(lines.duplicates());
    sources.findUnknown(flags);
    Map<String, Settings.Value> values = new HashMap<>();
    for (ConfigKey<?> key : keys) {
      String name = key.name();
      sources
          .raw(name)
          .ifPresent(text ->
              values.put(
                  name, new Settings.Value(text, sources.sourceOf(name), sources.entriesOf(name))));
    }
    return new Settings(values, sources.problems);
  }

  private static YamlConfigSource parse(ConfigFile file) {
    try {
      return new YamlConfigSource(file.name(), YamlBooleanQuoting.quoted(file.text()), 100);
    } catch (RuntimeException e) {
      String message =
          e instanceof MarkedYAMLException syntax
              ? "%s, line %d: not YAML: %s"
                  .formatted(
                      file.name(), syntax.getProblemMark().getLine() + 1, syntax.getProblem())
              : file.name() + " is not YAML with keys and values";
      throw new WeirException(ErrorCode.CONFIG_INVALID, message, e)
          .withAdvice("Write key: value, indent with spaces, and close every quote and bracket.");
    }
  }

  private Optional<String> raw(String name) {
    return Optional.ofNullable(config.getRawValue(name)).or(() -> listed(name));
  }

  /** Joins the entries of a YAML list with commas. */
  private Optional<String> listed(String name) {
    List<String> entries = config.getIndexedProperties(name);
    return entries.isEmpty()
        ? Optional.empty()
        : Optional.of(entries.stream().map(config::getRawValue).collect(Collectors.joining(",")));
  }

  /** Returns a key's list entries; empty unless its highest-priority source gives a list. */
  private List<String> entriesOf(String name) {
    for (ConfigSource source : config.getConfigSources()) {
      List<String> entries =
          config.getIndexedProperties(name).stream()
              .map(source::getValue)
              .filter(Objects::nonNull)
              .toList();
      if (!entries.isEmpty() || source.getValue(name) != null) {
        return entries;
      }
    }
    return List.of();
  }

  private String sourceOf(String name) {
    for (ConfigSource source : config.getConfigSources()) {
      if (source.getValue(name) != null || source.getValue(name + "[0]") != null) {
        return locationOf(name, source);
      }
    }
    return "default";
  }

  private String locationOf(String name, ConfigSource source) {
    return switch (source) {
      case EnvConfigSource _ -> ENVIRONMENT;
      case PropertiesConfigSource _ -> FLAGS;
      default -> lines.location(name);
    };
  }

  private void findUnknown(Map<String, String> flags) {
    Set<String> known = keys.stream().map(ConfigKey::name).collect(Collectors.toSet());
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof YamlConfigSource) {
        for (String name : source.getPropertyNames()) {
          String plain = name.replaceAll("\\[\\d+]$", "");
          String list = name.replaceAll("(?s)\\[\\d+].*", "");
          if (!list.equals(plain) && known.contains(list)) {
            problems.add(
                new ConfigProblem(
                    list,
                    HIDDEN,
                    lines.location(list),
                    "write each entry as one text, in quotes if it contains ': '"));
          } else if (!known.contains(plain)) {
            problems.add(unknown(plain, lines.location(plain)));
          }
        }
      }
    }
    flags
        .keySet()
        .forEach(name -> {
          if (!known.contains(name)) {
            problems.add(unknown(name, FLAGS));
          }
        });
    Set<String> variables = variablesOf(keys);
    environment
        .keySet()
        .forEach(name -> {
          if (!variables.contains(name)) {
            problems.add(new ConfigProblem(name, HIDDEN, ENVIRONMENT, "no such setting"));
          }
        });
  }

  private static Set<String> variablesOf(List<ConfigKey<?>> keys) {
    return keys.stream().map(ConfigKey::variable).collect(Collectors.toSet());
  }

  private ConfigProblem unknown(String name, String source) {
    String nearest =
        SpellingSuggestions.nearest(name, keys.stream().map(ConfigKey::name).toList()).orElse("");
    return new ConfigProblem(
        name, HIDDEN, source, "no such setting; did you mean " + nearest + "?");
  }
}

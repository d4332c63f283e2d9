package dev.weir.node.config;

import dev.weir.node.text.Spelling;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.source.yaml.YamlConfigSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The settings of one node, merged from a YAML file, the environment and flags: a flag wins over
 * the environment, which wins over the file. Reading a key never throws; {@link #check} does, with
 * every problem met.
 */
public final class Settings {

  /** What the environment variables of settings begin with. */
  static final String VARIABLE_PREFIX = "WEIR_";

  /** Variables of the launcher and the command line, which are no settings. */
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
   * What Kubernetes tells each pod of a Service called weir, or weir-something: {@code
   * WEIR_SERVICE_HOST}, {@code WEIR_PORT_7400_TCP_ADDR} and the like.
   */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(
          "WEIR_(\\w+_)?(SERVICE_HOST|SERVICE_PORT(_\\w+)?"
              + "|PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)");

  /** Under a misspelt name there may be a password. */
  private static final String HIDDEN = "***";

  private static final String ENVIRONMENT = "environment";
  private static final String FLAGS = "flags";

  /**
   * SnakeYAML would print a repeated key unescaped, past the log. {@link RepeatedKeys} reports it.
   */
  private static final Logger YAML_LOG = Logger.getLogger("org.yaml.snakeyaml");

  static {
    YAML_LOG.setLevel(Level.OFF);
  }

  private final SmallRyeConfig config;
  private final List<Key<?>> keys;
  private final Map<String, String> environment;
  private final List<Problem> problems = new ArrayList<>();

  private Settings(SmallRyeConfig config, List<Key<?>> keys, Map<String, String> environment) {
    this.config = config;
    this.keys = keys;
    this.environment = environment;
  }

  /**
   * Merges the sources.
   *
   * @param keys every key that exists; others in the sources are problems
   * @param file what the file is called, and its YAML text
   * @param environment the process's variables; only those that begin with {@code WEIR_} count
   * @param flags key to value
   */
  public static Settings of(
      List<Key<?>> keys,
      Optional<ConfigFile> file,
      Map<String, String> environment,
      Map<String, String> flags) {
    Map<String, String> variables = new TreeMap<>(environment);
    variables
        .keySet()
        .removeIf(name -> !name.startsWith(VARIABLE_PREFIX) || OTHER_VARIABLES.contains(name));
    Set<String> known = variablesOf(keys);
    variables
        .keySet()
        .removeIf(name -> !known.contains(name) && SERVICE_LINK.matcher(name).matches());
    Map<String, String> bare = new HashMap<>();
    variables.forEach((name, value) -> bare.put(name.substring(VARIABLE_PREFIX.length()), value));
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder()
            .withSources(new EnvConfigSource(bare, 300))
            .withSources(new PropertiesConfigSource(flags, FLAGS, 400));
    file.ifPresent(yaml -> builder.withSources(parse(yaml)));
    Settings settings = new Settings(builder.build(), keys, variables);
    file.ifPresent(yaml -> settings.problems.addAll(RepeatedKeys.of(yaml)));
    settings.findUnknown(flags);
    return settings;
  }

  private static YamlConfigSource parse(ConfigFile file) {
    try {
      return new YamlConfigSource(file.name(), YamlWords.quoted(file.text()), 100);
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage()).lines().collect(Collectors.joining(" "));
      throw new ConfigException(
          List.of(new Problem(file.name(), "", file.name(), "is not YAML: " + reason)));
    }
  }

  /**
   * The value of a key, or its default if nobody sets it.
   *
   * <p>A mistake is kept for {@link #check}; the key's default stands in for it meanwhile.
   */
  public <T> T get(Key<T> key) {
    Optional<String> text = raw(key.name());
    if (text.isPresent()) {
      try {
        return key.read().apply(text.get().strip());
      } catch (IllegalArgumentException e) {
        problems.add(
            new Problem(key.name(), text.get(), sourceOf(key.name()), "use " + key.allowed()));
      }
    }
    return key.read().apply(key.fallback());
  }

  /** Notes a problem that involves more than one key. */
  public void reject(Key<?> key, String allowed) {
    String value = raw(key.name()).orElse(key.fallback());
    problems.add(new Problem(key.name(), value, sourceOf(key.name()), allowed));
  }

  /**
   * Ends the reading.
   *
   * @throws ConfigException with every problem met, if there was any
   */
  public void check() {
    if (!problems.isEmpty()) {
      throw new ConfigException(problems);
    }
  }

  private Optional<String> raw(String name) {
    return Optional.ofNullable(config.getRawValue(name)).or(() -> listed(name));
  }

  /** What a YAML list says, whose entries have keys of their own. */
  private Optional<String> listed(String name) {
    List<String> entries = config.getIndexedProperties(name);
    return entries.isEmpty()
        ? Optional.empty()
        : Optional.of(entries.stream().map(config::getRawValue).collect(Collectors.joining(",")));
  }

  private String sourceOf(String name) {
    for (ConfigSource source : config.getConfigSources()) {
      if (source.getValue(name) != null || source.getValue(name + "[0]") != null) {
        return nameOf(source);
      }
    }
    return "default";
  }

  private static String nameOf(ConfigSource source) {
    return switch (source) {
      case EnvConfigSource _ -> ENVIRONMENT;
      case PropertiesConfigSource _ -> FLAGS;
      default -> source.getName();
    };
  }

  private void findUnknown(Map<String, String> flags) {
    Set<String> known = keys.stream().map(Key::name).collect(Collectors.toSet());
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof YamlConfigSource) {
        for (String name : source.getPropertyNames()) {
          String plain = name.replaceAll("\\[\\d+]$", "");
          if (!known.contains(plain)) {
            problems.add(unknown(plain, source.getName()));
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
            problems.add(new Problem(name, HIDDEN, ENVIRONMENT, "no such setting"));
          }
        });
  }

  private static Set<String> variablesOf(List<Key<?>> keys) {
    return keys.stream().map(Key::variable).collect(Collectors.toSet());
  }

  private Problem unknown(String name, String source) {
    String nearest = Spelling.nearest(name, keys.stream().map(Key::name).toList()).orElse("");
    return new Problem(name, HIDDEN, source, "no such setting; did you mean " + nearest + "?");
  }
}

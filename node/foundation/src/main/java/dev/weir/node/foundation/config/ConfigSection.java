package dev.weir.node.foundation.config;

import dev.weir.node.foundation.text.Durations;
import dev.weir.topology.NodeAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * The config keys of one component, in the order of their declaration.
 *
 * <pre>{@code
 * public static final ConfigSection KEYS = new ConfigSection("Hot channels");
 * private static final ConfigKey<Integer> NODES =
 *     KEYS.number("hot.nodes", 8, 1, 255, "nodes").help(
 *             "... Raise it if one channel saturates all of these nodes.");
 * }</pre>
 *
 * <p>Parsing, error messages, {@code weir config example} and the reference page all derive from
 * these declarations. Declare keys in static initializers only; the section is read-only
 * afterwards.
 */
public final class ConfigSection {

  /** A key that still needs its help text. */
  public interface Draft<T> {
    /** Completes the key and adds it to the section. */
    ConfigKey<T> help(String help);
  }

  private final String title;
  private final List<ConfigKey<?>> keys = new ArrayList<>();

  public ConfigSection(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }

  public List<ConfigKey<?>> keys() {
    return List.copyOf(keys);
  }

  /** Any text for which {@code parser} throws no {@link IllegalArgumentException}. */
  public <T> Draft<T> parsed(
      String name, String defaultText, String allowed, Function<String, T> parser) {
    return draft(name, defaultText, allowed, "", parser);
  }

  /** Any text. */
  public Draft<String> text(String name, String defaultText) {
    return parsed(name, defaultText, "any text", Function.identity());
  }

  /** An optional path, resolved against the working directory. */
  public Draft<Optional<Path>> path(String name) {
    return parsed(
        name,
        "",
        "a path",
        text -> text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text).toAbsolutePath()));
  }

  /** An integer from {@code min} to {@code max} inclusive. */
  public Draft<Integer> number(String name, int defaultValue, int min, int max, String unit) {
    return draft(
        name,
        Integer.toString(defaultValue),
        min + " to " + max,
        unit,
        text -> integer(text, min, max));
  }

  /** Like {@link #number}, and absent by default. */
  public Draft<Optional<Integer>> optionalNumber(String name, int min, int max, String unit) {
    return parsed(
        name,
        "",
        "%d to %d %s, or nothing".formatted(min, max, unit),
        text -> text.isEmpty() ? Optional.empty() : Optional.of(integer(text, min, max)));
  }

  private static int integer(String text, int min, int max) {
    return within(Integer.parseInt(text.replace("_", "")), min, max);
  }

  /** A duration from {@code min} to {@code max} inclusive, such as {@code 500ms} or {@code 10d}. */
  public Draft<Duration> duration(String name, String defaultText, String min, String max) {
    return parsed(
        name,
        defaultText,
        min + " to " + max + ", with ms, s, m, h or d",
        text -> within(Durations.parse(text), Durations.parse(min), Durations.parse(max)));
  }

  /** A boolean. Also accepts yes, no, on and off. */
  public Draft<Boolean> flag(String name, boolean defaultValue) {
    return parsed(
        name,
        Boolean.toString(defaultValue),
        "true or false",
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on" -> true;
              case "false", "no", "off" -> false;
              default -> throw new IllegalArgumentException(text);
            });
  }

  /** An enum constant, in lower case with hyphens. */
  public <E extends Enum<E>> Draft<E> oneOf(String name, E defaultValue) {
    E[] constants = defaultValue.getDeclaringClass().getEnumConstants();
    List<String> words = Arrays.stream(constants).map(ConfigSection::word).toList();
    return parsed(
        name,
        word(defaultValue),
        String.join(", ", words),
        text -> constants[within(words.indexOf(text), 0, constants.length - 1)]);
  }

  /** An address that is absent by default. */
  public Draft<Optional<NodeAddress>> optionalAddress(String name) {
    return parsed(
        name,
        "",
        "HOST:PORT, or nothing",
        text -> Optional.of(text).filter(set -> !set.isEmpty()).map(NodeAddress::parse));
  }

  /** An address with a fixed port of at most {@code maxPort}. */
  public Draft<NodeAddress> address(String name, String defaultText, int maxPort) {
    return parsed(
        name,
        defaultText,
        "HOST:PORT, the port 1 to " + maxPort,
        text -> {
          NodeAddress address = NodeAddress.parse(text);
          within(address.port(), 1, maxPort);
          return address;
        });
  }

  /** From {@code min} to {@code max} addresses, separated by commas or given as a YAML list. */
  public Draft<List<NodeAddress>> addresses(
      String name,
      String defaultText,
      int min,
      int max,
      String form,
      Function<String, NodeAddress> parser) {
    String allowed = "%s, …; %s to %s addresses".formatted(form, min == 0 ? "up" : min, max);
    return parsed(
        name,
        defaultText,
        allowed,
        text -> {
          List<NodeAddress> addresses = split(text, ",").stream().map(parser).toList();
          within(addresses.size(), min, max);
          return addresses;
        });
  }

  /** For parsers: splits a list, strips its entries and drops the empty ones. */
  public static List<String> split(String text, String separator) {
    return Arrays.stream(text.split(separator))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .toList();
  }

  /** For parsers: returns {@code value}, or throws if it is outside the inclusive bounds. */
  public static <C extends Comparable<C>> C within(C value, C min, C max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException("%s is not within %s..%s".formatted(value, min, max));
    }
    return value;
  }

  private <T> Draft<T> draft(
      String name, String defaultText, String allowed, String unit, Function<String, T> parser) {
    return help -> {
      ConfigKey<T> key = new ConfigKey<>(name, defaultText, allowed, unit, help, parser);
      keys.add(key);
      return key;
    };
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

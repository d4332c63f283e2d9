package dev.weir.node.config;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of keys: how a number, a duration, a list of values is read and bounded. */
public final class ConfigKeys {

  private static final Pattern DURATION = Pattern.compile("(\\d+)(ms|s|m|h|d)");

  private ConfigKeys() {}

  /** Any text that {@code read} takes. */
  public static <T> ConfigKey<T> of(
      String name, String fallback, String allowed, String help, Function<String, T> read) {
    return new ConfigKey<>(name, fallback, allowed, help, read);
  }

  public static ConfigKey<String> text(String name, String fallback, String help) {
    return of(name, fallback, "any text", help, Function.identity());
  }

  /** A whole number within bounds, both included. */
  public static ConfigKey<Integer> number(
      String name, int fallback, int min, int max, String help) {
    return of(
        name,
        Integer.toString(fallback),
        min + " to " + max,
        help,
        text -> {
          int value = Integer.parseInt(text.replace("_", ""));
          require(value >= min && value <= max);
          return value;
        });
  }

  /** A duration such as {@code 500ms}, {@code 2s}, {@code 5m}, {@code 1h} or {@code 10d}. */
  public static ConfigKey<Duration> duration(
      String name, String fallback, String min, String max, String help) {
    Duration least = duration(min);
    Duration most = duration(max);
    return of(
        name,
        fallback,
        min + " to " + max + ", with ms, s, m, h or d",
        help,
        text -> {
          Duration value = duration(text);
          require(value.compareTo(least) >= 0 && value.compareTo(most) <= 0);
          return value;
        });
  }

  public static ConfigKey<Boolean> flag(String name, boolean fallback, String help) {
    return of(
        name,
        Boolean.toString(fallback),
        "true or false",
        help,
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on" -> true;
              case "false", "no", "off" -> false;
              default -> throw new IllegalArgumentException("not allowed");
            });
  }

  /** One of an enum's constants, in lower case with hyphens. */
  public static <E extends Enum<E>> ConfigKey<E> oneOf(
      String name, E fallback, Class<E> type, String help) {
    List<String> words = Arrays.stream(type.getEnumConstants()).map(ConfigKeys::word).toList();
    return of(
        name,
        word(fallback),
        String.join(", ", words),
        help,
        text -> {
          int index = words.indexOf(text);
          require(index >= 0);
          return type.getEnumConstants()[index];
        });
  }

  /** Several values with commas between them, or a list in the file. */
  public static <T> ConfigKey<List<T>> list(
      String name,
      String fallback,
      String allowed,
      String help,
      Function<String, T> read,
      Predicate<List<T>> isAllowed) {
    return of(
        name,
        fallback,
        allowed,
        help,
        text -> {
          List<T> values =
              Arrays.stream(text.split(","))
                  .map(String::strip)
                  .filter(part -> !part.isEmpty())
                  .map(read)
                  .toList();
          require(isAllowed.test(values));
          return values;
        });
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Duration duration(String text) {
    Matcher matcher = DURATION.matcher(text);
    require(matcher.matches());
    long amount = Long.parseLong(matcher.group(1));
    try {
      return switch (matcher.group(2)) {
        case "ms" -> Duration.ofMillis(amount);
        case "s" -> Duration.ofSeconds(amount);
        case "m" -> Duration.ofMinutes(amount);
        case "h" -> Duration.ofHours(amount);
        default -> Duration.ofDays(amount);
      };
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException("longer than any time", e);
    }
  }

  private static void require(boolean allowed) {
    if (!allowed) {
      throw new IllegalArgumentException("not allowed");
    }
  }
}

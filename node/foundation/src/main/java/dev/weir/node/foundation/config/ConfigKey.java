package dev.weir.node.foundation.config;

import java.util.Locale;
import java.util.function.Function;

/**
 * The declaration of one config key. Created by a {@link ConfigSection}.
 *
 * @param name kebab-case, with dots between levels
 * @param defaultText the value of an unset key, as an operator would write it; may be empty
 * @param allowed describes the valid values
 * @param unit what a number counts, such as "bytes"; otherwise empty
 * @param help explains the key to operators
 * @param parser throws {@link IllegalArgumentException} for an invalid value
 */
public record ConfigKey<T>(
    String name,
    String defaultText,
    String allowed,
    String unit,
    String help,
    Function<String, T> parser) {

  static final String VARIABLE_PREFIX = "WEIR_";

  /** Returns the environment variable that sets this key. */
  public String variable() {
    return VARIABLE_PREFIX + name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
  }

  /** Returns the parsed default. */
  public T defaultValue() {
    return parser.apply(defaultText);
  }

  /** Describes the valid values with their unit, such as "1 to 64 statements". */
  public String allowedWithUnit() {
    return unit.isEmpty() ? allowed : allowed + " " + unit;
  }
}

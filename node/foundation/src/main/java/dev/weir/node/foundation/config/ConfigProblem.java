package dev.weir.node.foundation.config;

/**
 * One problem in the configuration.
 *
 * @param key the invalid or unknown key
 * @param value the value found; safe to show, because no key holds a secret
 * @param source the file, the environment or the flags
 * @param allowed advice on what to write instead
 */
public record ConfigProblem(String key, String value, String source, String allowed) {

  @Override
  public String toString() {
    return "%s = '%s' (%s): %s".formatted(key, value, source, allowed);
  }
}

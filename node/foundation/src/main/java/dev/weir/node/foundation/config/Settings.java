package dev.weir.node.foundation.config;

import dev.weir.messages.WeirException;
import dev.weir.node.foundation.text.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;

/**
 * The values of the config keys. Flags override the environment, which overrides the YAML file.
 * Reading a key never throws; {@link #check} reports all problems at the end.
 */
public final class Settings {

  /** An unparsed value, the name of its source, and its entries if it is a YAML list. */
  record Value(String text, String source, List<String> entries) {}

  private final Map<String, Value> values;

  /** A set, so that reading an invalid key twice reports it once. */
  private final Set<ConfigProblem> problems;

  Settings(Map<String, Value> values, List<ConfigProblem> problems) {
    this.values = new HashMap<>(values);
    this.problems = new LinkedHashSet<>(problems);
  }

  /**
   * Merges the sources.
   *
   * @param keys all declared keys; any other key in a source is a problem
   * @param environment only variables that start with {@code WEIR_} are read
   * @param flags values by key name
   */
  public static Settings of(
      List<ConfigKey<?>> keys,
      Optional<ConfigFile> file,
      Map<String, String> environment,
      Map<String, String> flags) {
    return ConfigSources.merge(keys, file, environment, flags);
  }

  /** Returns settings in which every key has its default. */
  public static Settings defaults() {
    return new Settings(Map.of(), List.of());
  }

  /** Returns a key's value. An invalid value is recorded as a problem and yields the default. */
  public <T> T get(ConfigKey<T> key) {
    try {
      return key.parser().apply(valueOf(key).text().strip());
    } catch (IllegalArgumentException e) {
      reject(key, "use " + key.allowedWithUnit());
      return key.defaultValue();
    }
  }

  /** Whether a source gives the key with this name a value that is not empty. */
  public boolean isSet(String name) {
    Value value = values.get(name);
    return value != null && !value.text().isBlank();
  }

  /**
   * Replaces a key's default by one that follows from other keys. Call it before the key is read.
   */
  public void setDefault(ConfigKey<?> key, String text) {
    if (!isSet(key.name())) {
      values.put(key.name(), new Value(text, "default", List.of()));
    }
  }

  /** Returns the entries of a YAML list, which may contain commas. Any other value is one entry. */
  public List<String> entries(ConfigKey<String> key) {
    Value value = valueOf(key);
    return value.entries().isEmpty() ? List.of(value.text()) : value.entries();
  }

  /** Returns the first line of the file that a key names, or else records a problem. */
  public Optional<String> password(ConfigKey<Optional<Path>> key) {
    try {
      return Optional.of(firstLineOf(get(key).orElseThrow()));
    } catch (IOException | NoSuchElementException e) {
      reject(
          key,
          (e instanceof IOException ? FileErrors.reason(e) + "; " : "")
              + "name a readable file with the password on its first line");
      return Optional.empty();
    }
  }

  /**
   * Reads a password file, without the byte order mark that some editors add.
   *
   * @throws NoSuchElementException if the file is empty
   */
  public static String firstLineOf(Path file) throws IOException {
    return Files.readAllLines(file).getFirst().replaceFirst("^\uFEFF", "");
  }

  /** Records a problem and returns false if only one of two keys is set. */
  public boolean bothOrNeither(ConfigKey<Optional<Path>> one, ConfigKey<Optional<Path>> other) {
    if (get(one).isPresent() == get(other).isPresent()) {
      return true;
    }
    reject(
        get(one).isEmpty() ? one : other,
        "set both %s and %s, or neither".formatted(one.name(), other.name()));
    return false;
  }

  /** Runs {@code loading}, and records its {@link WeirException} as a problem of the key. */
  public void tryLoading(ConfigKey<?> key, Runnable loading) {
    try {
      loading.run();
    } catch (WeirException e) {
      reject(key, String.valueOf(e.getMessage()));
    }
  }

  /** Records a problem, such as a conflict with another key. */
  public void reject(ConfigKey<?> key, String advice) {
    Value value = valueOf(key);
    problems.add(new ConfigProblem(key.name(), value.text(), value.source(), advice));
  }

  /**
   * Call after reading all keys.
   *
   * @throws ConfigException if any problem was recorded
   */
  public void check() {
    if (!problems.isEmpty()) {
      throw new ConfigException(problems.stream().distinct().toList());
    }
  }

  private Value valueOf(ConfigKey<?> key) {
    return values.getOrDefault(key.name(), new Value(key.defaultText(), "default", List.of()));
  }
}

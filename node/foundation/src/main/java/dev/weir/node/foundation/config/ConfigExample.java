package dev.weir.node.foundation.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints all keys, as a YAML template or as data. */
public final class ConfigExample {

  private static final String MARK = "START HERE";

  private ConfigExample() {}

  /**
   * Returns YAML with every key at its default, each below its help text.
   *
   * @param first the names of the keys to mark, and to put at the top of their sections
   */
  public static List<String> lines(List<ConfigKey<?>> keys, List<String> first) {
    List<String> lines = new ArrayList<>();
    lines.add("# A node's configuration. Every key is optional and shown with its default.");
    lines.add(
        "# Each key can also be set by an environment variable, such as "
            + keys.getFirst().variable());
    lines.add("#");
    lines.add("# A first node needs at most these keys, marked %s below:".formatted(MARK));
    first.forEach(name -> lines.add("#   " + name));
    List<ConfigKey<?>> ordered = new ArrayList<>(keys);
    ordered.sort(
        Comparator.comparingInt(
            key -> first.contains(key.name()) ? first.indexOf(key.name()) : first.size()));
    addLevel(lines, ordered, first, 0);
    return lines;
  }

  /** Groups the keys by one part of their names, because YAML allows each mapping only once. */
  private static void addLevel(
      List<String> lines, List<ConfigKey<?>> keys, List<String> first, int level) {
    Map<String, List<ConfigKey<?>>> groups = new LinkedHashMap<>();
    keys.forEach(key -> groups.computeIfAbsent(parts(key)[level], _ -> new ArrayList<>()).add(key));
    String indent = "  ".repeat(level);
    groups.forEach((part, group) -> {
      ConfigKey<?> key = group.getFirst();
      if (!lines.getLast().endsWith(":")) {
        lines.add("");
      }
      if (parts(key).length > level + 1) {
        lines.add(indent + part + ":");
        addLevel(lines, group, first, level + 1);
      } else {
        lines.add(indent + "# " + (first.contains(key.name()) ? MARK + ". " : "") + key.help());
        lines.add(indent + "# Allowed: " + key.allowedWithUnit() + ".");
        lines.add(
            indent + part + ": " + (key.defaultText().isEmpty() ? "\"\"" : key.defaultText()));
      }
    });
  }

  private static String[] parts(ConfigKey<?> key) {
    return key.name().split("\\.", -1);
  }

  /** Returns each key's name, default, allowed values, help text and environment variable. */
  public static List<Map<String, String>> values(List<ConfigKey<?>> keys) {
    List<Map<String, String>> values = new ArrayList<>();
    for (ConfigKey<?> key : keys) {
      Map<String, String> value = new LinkedHashMap<>();
      value.put("key", key.name());
      value.put("default", key.defaultText());
      value.put("allowed", key.allowed());
      value.put("meaning", key.help());
      value.put("variable", key.variable());
      values.add(value);
    }
    return values;
  }
}

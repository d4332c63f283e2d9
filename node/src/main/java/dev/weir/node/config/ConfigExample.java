package dev.weir.node.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints all keys, as a YAML template or as data. */
public final class ConfigExample {

  private static final int INDENT = 2;

  private ConfigExample() {}

  /** Returns YAML with every key at its default, each below its help text. */
  public static List<String> lines(List<ConfigKey<?>> keys) {
    List<String> lines = new ArrayList<>();
    lines.add("# A node's configuration. Every key is optional; what stands here is the default.");
    lines.add("# Each may also be an environment variable, such as " + keys.getFirst().variable());
    String[] open = {};
    for (ConfigKey<?> key : keys) {
      String[] path = key.name().split("\\.");
      int shared = sharedLevels(open, path);
      lines.add("");
      for (int level = shared; level < path.length - 1; level++) {
        lines.add(indent(level) + path[level] + ":");
      }
      String margin = indent(path.length - 1);
      lines.add(margin + "# " + key.help());
      lines.add(margin + "# Allowed: " + key.allowed() + ".");
      lines.add(margin + path[path.length - 1] + ": " + quoted(key.fallback()));
      open = path;
    }
    return lines;
  }

  /** Returns each key's name, default, allowed values, help text and environment variable. */
  public static List<Map<String, String>> values(List<ConfigKey<?>> keys) {
    List<Map<String, String>> values = new ArrayList<>();
    for (ConfigKey<?> key : keys) {
      Map<String, String> value = new LinkedHashMap<>();
      value.put("key", key.name());
      value.put("default", key.fallback());
      value.put("allowed", key.allowed());
      value.put("meaning", key.help());
      value.put("variable", key.variable());
      values.add(value);
    }
    return values;
  }

  private static int sharedLevels(String[] open, String[] path) {
    int shared = 0;
    while (shared < Math.min(open.length, path.length) - 1 && open[shared].equals(path[shared])) {
      shared++;
    }
    return shared;
  }

  private static String indent(int level) {
    return " ".repeat(INDENT * level);
  }

  private static String quoted(String value) {
    return value.isEmpty() ? "\"\"" : value;
  }
}

package dev.weir.node.foundation.config;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

/**
 * Finds the line of each key in a YAML file, and the keys that occur twice. The parser would keep
 * only the last one.
 */
final class YamlKeyLines {

  private final ConfigFile file;

  /** Guards against cycles through YAML anchors. */
  private final Set<Node> seen = Collections.newSetFromMap(new IdentityHashMap<>());

  private final List<ConfigProblem> problems = new ArrayList<>();
  private final Map<String, Integer> lineByKey = new HashMap<>();

  private YamlKeyLines(ConfigFile file) {
    this.file = file;
  }

  static YamlKeyLines of(ConfigFile file) {
    YamlKeyLines found = new YamlKeyLines(file);
    try {
      for (Node document :
          new Yaml(new LoaderOptions()).composeAll(new StringReader(file.text()))) {
        found.visit(document, "");
      }
    } catch (YAMLException _) {
      // ConfigSources reports the syntax error.
    }
    return found;
  }

  List<ConfigProblem> duplicates() {
    return problems;
  }

  /** Names the file and the key's line. A key that an anchor supplies has no line. */
  String location(String key) {
    Integer line = lineByKey.get(key);
    return line == null ? file.name() : file.name() + ", line " + line;
  }

  private void visit(Node node, String section) {
    if (!(node instanceof MappingNode map) || !seen.add(node)) {
      return;
    }
    Map<String, Integer> lines = new HashMap<>();
    for (NodeTuple entry : map.getValue()) {
      if (entry.getKeyNode() instanceof ScalarNode key) {
        String name = section + key.getValue();
        int line = key.getStartMark().getLine() + 1;
        lineByKey.put(name, line);
        Integer before = lines.putIfAbsent(name, line);
        if (before != null) {
          problems.add(
              new ConfigProblem(
                  name,
                  "line " + line,
                  file.name(),
                  "duplicate of line %d: remove one".formatted(before)));
        }
        visit(entry.getValueNode(), name + ".");
      }
    }
  }
}

package dev.weir.node.foundation.config;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Quotes yes, no, on and off in YAML. YAML 1.1 reads them as booleans, which would turn the region
 * {@code no} into "false".
 */
final class YamlBooleanQuoting {

  private final Set<Node> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<ScalarNode> words = new ArrayList<>();

  private YamlBooleanQuoting() {}

  /** Returns the text with these words quoted, or unchanged if it is not valid YAML. */
  static String quoted(String yaml) {
    YamlBooleanQuoting found = new YamlBooleanQuoting();
    try {
      for (Node document : new Yaml(new LoaderOptions()).composeAll(new StringReader(yaml))) {
        found.visit(document);
      }
    } catch (YAMLException _) {
      return yaml;
    }
    StringBuilder text = new StringBuilder(yaml);
    for (ScalarNode word : found.words.reversed()) {
      int start = yaml.offsetByCodePoints(0, word.getStartMark().getIndex());
      text.replace(start, start + word.getValue().length(), '"' + word.getValue() + '"');
    }
    return text.toString();
  }

  private void visit(Node node) {
    if (!seen.add(node)) {
      return;
    }
    switch (node) {
      case MappingNode map ->
          map.getValue()
              .forEach(entry -> {
                visit(entry.getKeyNode());
                visit(entry.getValueNode());
              });
      case SequenceNode list -> list.getValue().forEach(this::visit);
      case ScalarNode scalar when scalar.isPlain() && scalar.getTag().equals(Tag.BOOL) -> {
        String word = scalar.getValue().toLowerCase(Locale.ROOT);
        if (!word.equals("true") && !word.equals("false")) {
          words.add(scalar);
        }
      }
      default -> {}
    }
  }
}

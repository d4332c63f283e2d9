package dev.weir.node.foundation.config;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.text.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Reads a small YAML file as maps, lists and strings. A scalar keeps its spelling, so that a name
 * such as {@code no} or {@code 010} stays a name. Errors quote no value, which might be a password.
 */
public final class YamlFile {

  private static final int MAX_BYTES = 64 * 1024;

  /** Anchors can make a short file expand without end. */
  private static final int MAX_VALUES = 2_000;

  private static final int MAX_DEPTH = 8;
  private static final char NO_BREAK_SPACE = (char) 0xa0;

  private final Path path;
  private int values;

  private YamlFile(Path path) {
    this.path = path;
  }

  /**
   * Reads UTF-8, or UTF-16 with a byte order mark. A key without a value is an empty section, so
   * that a bare {@code tls:} is not overlooked.
   *
   * @throws WeirException {@code FILE_UNREADABLE}, or {@code INVALID_ARGUMENT} with the line
   */
  public static Map<String, Object> read(Path path) {
    return new YamlFile(path).document();
  }

  private Map<String, Object> document() {
    List<Node> documents = parse(text());
    if (documents.isEmpty()) {
      throw WeirException.invalid(path + " is empty");
    }
    if (documents.size() > 1) {
      throw mistake(documents.get(1).getStartMark(), "a second document begins; remove ---");
    }
    if (!(documents.getFirst() instanceof MappingNode root)) {
      throw mistake(documents.getFirst().getStartMark(), "expected 'key: value', with the blank");
    }
    return map(root, 1);
  }

  /**
   * Reads the file, and replaces no-break spaces. Text that was pasted from a web page has them,
   * and YAML takes them for letters.
   */
  private String text() {
    try (InputStream file = Files.newInputStream(path)) {
      byte[] bytes = file.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw WeirException.invalid("%s is larger than %,d bytes".formatted(path, MAX_BYTES));
      }
      return new UnicodeReader(new ByteArrayInputStream(bytes))
          .readAllAsString()
          .replace(NO_BREAK_SPACE, ' ');
    } catch (IOException e) {
      throw new WeirException(
          ErrorCode.FILE_UNREADABLE, "cannot read %s: %s".formatted(path, FileErrors.reason(e)), e);
    }
  }

  private List<Node> parse(String text) {
    List<Node> documents = new ArrayList<>();
    try {
      new Yaml(new LoaderOptions()).composeAll(new StringReader(text)).forEach(documents::add);
    } catch (MarkedYAMLException e) {
      throw mistake(e.getProblemMark(), "not YAML: " + e.getProblem());
    } catch (YAMLException e) {
      throw WeirException.invalid("%s is not YAML: %s".formatted(path, e.getMessage()));
    }
    documents.removeIf(YamlFile::isEmpty);
    return documents;
  }

  private Map<String, Object> map(MappingNode node, int depth) {
    Map<String, Object> map = new LinkedHashMap<>();
    Set<String> keys = new HashSet<>();
    for (NodeTuple entry : node.getValue()) {
      if (!(entry.getKeyNode() instanceof ScalarNode key)) {
        throw mistake(entry.getKeyNode().getStartMark(), "a key must be a word");
      }
      if (!keys.add(key.getValue())) {
        throw mistake(key.getStartMark(), key.getValue() + " occurs twice; remove one");
      }
      Node value = entry.getValueNode();
      map.put(key.getValue(), isEmpty(value) ? Map.of() : value(value, depth + 1));
    }
    return map;
  }

  private Object value(Node node, int depth) {
    if (++values > MAX_VALUES || depth > MAX_DEPTH) {
      throw mistake(
          node.getStartMark(),
          "more than %,d values or %d levels".formatted(MAX_VALUES, MAX_DEPTH));
    }
    return switch (node) {
      case MappingNode map -> map(map, depth);
      case SequenceNode list ->
          list.getValue().stream().map(each -> value(each, depth + 1)).toList();
      case ScalarNode scalar -> scalar.getValue();
      default -> throw mistake(node.getStartMark(), "expected a value, a list or a section");
    };
  }

  private static boolean isEmpty(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  private WeirException mistake(Mark location, String what) {
    return WeirException.invalid("%s, line %d: %s".formatted(path, location.getLine() + 1, what));
  }
}

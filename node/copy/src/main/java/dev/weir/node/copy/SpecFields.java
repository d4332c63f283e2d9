package dev.weir.node.copy;

import dev.weir.messages.WeirException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Reads the keys at one nesting level of the file of {@code weir copy plan}. Every error names its
 * key.
 *
 * @param prefix the path of this level, such as {@code to.tls.}
 */
record SpecFields(JsonNode object, String prefix) {

  /** Refuses any other key, because a misspelled one would silently turn a setting off. */
  SpecFields allowing(String... keys) {
    for (String key : object.propertyNames()) {
      if (!List.of(keys).contains(key)) {
        throw wrong(key, "unknown key; use " + String.join(", ", keys));
      }
    }
    return this;
  }

  /** Returns a nested level. A key without a value is an empty one. */
  Optional<SpecFields> section(String key) {
    Optional<JsonNode> found = Optional.ofNullable(object.get(key));
    if (found.filter(value -> !value.isObject() && !value.isNull()).isPresent()) {
      throw wrong(key, "give keys with values");
    }
    return found.map(value -> new SpecFields(value, prefix + key + "."));
  }

  /** Parses a value. {@code parser} refuses with an IllegalArgumentException. */
  <T> Optional<T> optional(String key, Function<String, T> parser) {
    return Optional.ofNullable(object.get(key)).map(value -> parse(key, value, parser));
  }

  <T> T required(String key, Function<String, T> parser) {
    return optional(key, parser).orElseThrow(() -> wrong(key, "missing"));
  }

  Optional<Boolean> flag(String key) {
    return optional(key, matching("true|false", "true or false")).map(Boolean::parseBoolean);
  }

  <T> List<T> list(String key, int limit, Function<String, T> parser) {
    JsonNode values = object.path(key);
    if (!values.isArray() || values.isEmpty() || values.size() > limit) {
      throw wrong(key, "give a list of 1 to %d values".formatted(limit));
    }
    return values.valueStream().map(value -> parse(key, value, parser)).distinct().toList();
  }

  Map<String, String> texts() {
    Map<String, String> texts = new TreeMap<>();
    object.propertyNames().forEach(key -> texts.put(key, required(key, text -> text)));
    return texts;
  }

  private <T> T parse(String key, JsonNode value, Function<String, T> parser) {
    if (!value.isValueNode() || value.isNull()) {
      throw wrong(key, "give a single value");
    }
    try {
      return parser.apply(value.asString());
    } catch (IllegalArgumentException e) {
      throw wrong(key, String.valueOf(e.getMessage()));
    }
  }

  WeirException wrong(String key, String advice) {
    return WeirException.invalid(prefix + key + ": " + advice);
  }

  /** Returns a parser that accepts only texts of this form. */
  static Function<String, String> matching(String pattern, String form) {
    return text -> {
      if (!text.matches(pattern)) {
        throw new IllegalArgumentException("'%s' is not %s".formatted(text, form));
      }
      return text;
    };
  }
}

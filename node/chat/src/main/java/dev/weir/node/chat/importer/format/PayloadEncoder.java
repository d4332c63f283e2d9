package dev.weir.node.chat.importer.format;

import dev.weir.messages.Payload;
import dev.weir.node.chat.importer.Author;
import dev.weir.node.chat.importer.ImportWarnings;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Builds an imported message's payload, the bytes stored beside its text. It is usually a JSON
 * object with the author's name, attachments, reactions and the source's other fields. See
 * docs/chat/import-and-export.md.
 */
final class PayloadEncoder {

  private static final List<String> URL_KEYS = List.of("url_private", "path");
  private static final List<String> NAME_KEYS = List.of("fileName", "filename", "file_name");
  private static final List<String> SIZE_KEYS = List.of("fileSizeBytes", "file_size");
  private static final Pattern CQL_STRING = Pattern.compile("'((?:[^']++|'')*+)'");
  private static final ObjectReader LITERALS =
      Json.MAPPER
          .reader()
          .with(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private PayloadEncoder() {}

  /**
   * The payload of a draft.
   *
   * @param fields the author's name and the ids; gains the rest
   */
  static Payload of(MessageDraft draft, ObjectNode fields, DraftConverter converter)
      throws InvalidRecordException {
    Json.put(fields, "type", draft.type);
    Json.put(fields, "attachments", attachments(draft.attachments));
    Json.put(fields, "reactions", draft.reactions);
    draft.extra.removeIf(Json::isEmpty);
    for (String key : converter.options().omitted()) {
      if (draft.extra.remove(key) != null) {
        converter.warnings().lose("field " + key + ", because of --omit");
      }
    }
    Json.put(fields, "extra", draft.extra);
    if (!draft.payloadBase64.isEmpty()) {
      Json.put(fields, "payload", draft.payload);
      return exact(draft.payloadBase64, fields, converter.warnings());
    }
    return Payload.of(
        converter
            .requireValidText("payload", merged(draft.payload, fields))
            .getBytes(StandardCharsets.UTF_8));
  }

  private static Payload exact(String base64, ObjectNode others, ImportWarnings warnings)
      throws InvalidRecordException {
    Payload payload;
    try {
      payload = Payload.of(Base64.getDecoder().decode(base64.strip()));
    } catch (IllegalArgumentException _) {
      throw new InvalidRecordException("payload_base64", base64, "is not Base64");
    }
    for (String key : others.propertyNames()) {
      if (!key.equals("author") || Author.nameIn(payload).isEmpty()) {
        warnings.lose(key + " beside payload_base64");
      }
    }
    return payload;
  }

  private static String merged(JsonNode own, ObjectNode fields) {
    if (fields.isEmpty()) {
      return own.isContainer() ? Json.MAPPER.writeValueAsString(own) : Json.text(own);
    }
    if (own instanceof ObjectNode object && !collide(object, fields)) {
      fields.setAll(object);
    } else {
      Json.put(fields, "payload", own);
    }
    return Json.MAPPER.writeValueAsString(fields);
  }

  private static boolean collide(ObjectNode own, ObjectNode fields) {
    return (own.has("reply_to") && fields.has("source_reply_to"))
        || fields.propertyNames().stream()
            .anyMatch(key -> own.has(key) && !own.path(key).equals(fields.path(key)));
  }

  private static JsonNode attachments(JsonNode given) {
    if (Json.isEmpty(given)) {
      return given;
    }
    JsonNode value = given.isString() ? literal(given.asString().strip()) : given;
    ArrayNode all = Json.MAPPER.createArrayNode();
    for (JsonNode each : value.isArray() ? value : List.of(value)) {
      URL_KEYS.forEach(key -> Json.rename(each, key, "url"));
      NAME_KEYS.forEach(key -> Json.rename(each, key, "name"));
      SIZE_KEYS.forEach(key -> Json.rename(each, key, "size"));
      all.add(
          each.isObject()
              ? each
              : Json.object().set(Json.text(each).contains("://") ? "url" : "name", each));
    }
    return all;
  }

  /** A cell with URLs between spaces, with JSON, or with a CQL list. Other text stays as it is. */
  private static JsonNode literal(String text) {
    List<String> words = List.of(text.split("\\s+", -1));
    if (words.stream().allMatch(word -> word.startsWith("http"))) {
      return Json.MAPPER.valueToTree(words);
    }
    return parse(text)
        .or(() ->
            parse(
                CQL_STRING
                    .matcher(text)
                    .replaceAll(string ->
                        Matcher.quoteReplacement(
                            Json.MAPPER.writeValueAsString(string.group(1).replace("''", "'"))))))
        .orElse(StringNode.valueOf(text));
  }

  private static Optional<JsonNode> parse(String text) {
    try {
      return Optional.of(LITERALS.readTree(text)).filter(JsonNode::isContainer);
    } catch (JacksonException | NumberFormatException _) {
      return Optional.empty();
    }
  }
}

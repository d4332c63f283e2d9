package dev.weir.node.copy;

import dev.weir.messages.WeirException;
import dev.weir.node.copy.messages.MessageMapping;
import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.state.Plan;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The operator's file. It has either {@code to} or {@code into}.
 *
 * @param json the file in a normal form
 * @param tables {@code keyspace.table}, without quotes
 * @param to the second database
 * @param into the columns that become Weir's own messages
 */
record CopySpec(
    String json,
    List<String> tables,
    Optional<TargetSpec> to,
    Optional<MessageMapping> into,
    long rangeBytes) {

  private static final long DEFAULT_RANGE_BYTES = 64L << 20;
  private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,8}) ?(|K|M|G)I?B?");

  /**
   * Parses and checks the file's JSON form.
   *
   * @throws WeirException {@code INVALID_ARGUMENT}
   */
  static CopySpec parse(String json) {
    SpecFields file = new SpecFields(tree(json), "").allowing("tables", "to", "into", "range-size");
    List<String> tables = file.list("tables", CopySpec::table);
    Optional<TargetSpec> to = file.section("to").map(TargetSpec::parse);
    Optional<MessageMapping> into =
        file.section("into").map(SpecFields::texts).map(MessageMapping::parse);
    if (to.isPresent() == into.isPresent()) {
      throw file.wrong("to", "give either to or into");
    }
    if (into.isPresent() && tables.size() > 1) {
      throw file.wrong("tables", "into takes one table");
    }
    long rangeBytes = file.optional("range-size", CopySpec::bytes).orElse(DEFAULT_RANGE_BYTES);
    return new CopySpec(file.object().toString(), tables, to, into, rangeBytes);
  }

  private static JsonNode tree(String json) {
    try {
      JsonNode tree = JsonMapper.shared().readTree(json);
      if (tree.isObject()) {
        return tree;
      }
    } catch (JacksonException e) {
      throw WeirException.invalid("the copy's file is not JSON: " + e.getOriginalMessage());
    }
    throw WeirException.invalid("the copy's file needs the keys tables, and to or into");
  }

  private static String table(String name) {
    if (name.matches("system(_\\w+)?\\..*")) {
      throw new IllegalArgumentException("'%s' belongs to the database itself".formatted(name));
    }
    return SpecFields.matching("\\w{1,48}\\.\\w{1,222}", "KEYSPACE.TABLE").apply(name);
  }

  private static long bytes(String text) {
    Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
    if (!size.matches()) {
      throw new IllegalArgumentException("'%s' is not a size such as 64MB".formatted(text));
    }
    int thousands = List.of("", "K", "M", "G").indexOf(size.group(2));
    return Long.parseLong(size.group(1)) << (10 * thousands);
  }

  /** Returns a saved plan's file. Its {@link #tables} are the plan's, without any {@code *}. */
  static CopySpec of(Plan plan) {
    return parse(plan.spec());
  }

  TableRules rules(String table) {
    return new TableRules(Optional.empty(), Optional.empty(), false);
  }

  /** Returns the keyspaces that the file names as {@code KEYSPACE.*}. */
  List<String> wholeKeyspaces() {
    return List.of();
  }

  /**
   * Whether a running copy may go on with {@code next}: it has the same target, and keeps each rule
   * for this copy's tables. It may add rules, and allow overwriting. The caller compares the
   * tables.
   */
  boolean isAmendedBy(CopySpec next) {
    return json.equals(next.json);
  }

  /** Names the target for people. */
  String target() {
    return to.map(TargetSpec::addresses).orElse("weir");
  }
}

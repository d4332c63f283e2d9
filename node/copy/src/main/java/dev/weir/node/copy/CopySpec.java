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
 * The parsed file of {@code weir copy plan}, which says what to copy and where. It has either
 * {@code to} or {@code into}.
 *
 * @param json the file in a normal form
 * @param tables {@code keyspace.table}, without quotes; also {@code keyspace.*}, until a plan has
 *     replaced it
 * @param wholeKeyspaces the keyspaces that the file names as {@code KEYSPACE.*}
 * @param to the second database
 * @param into the columns that become Weir's own messages
 * @param rangeBytes the intended size of a token range, the copy's unit of work
 * @param overwrites whether the target's own rows may be overwritten and deleted
 * @param allowsMassDeletions whether Weir's messages follow a source that seems to be emptied
 * @param dropsMasks whether the target may show the values that the source masks
 */
record CopySpec(
    String json,
    List<String> tables,
    List<String> wholeKeyspaces,
    Optional<TargetSpec> to,
    Optional<MessageMapping> into,
    long rangeBytes,
    TtlRule elementTtl,
    TtlRule rowTtl,
    boolean overwrites,
    boolean allowsMassDeletions,
    boolean dropsMasks) {

  static final int MAX_TABLES = 1_000;
  static final String TABLE = "\\w{1,48}\\.(\\w{1,222}|\\*)";

  private static final long DEFAULT_RANGE_BYTES = 64L << 20;
  private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,8}) ?(|K|M|G)I?B?");

  /**
   * Parses and checks the file's JSON form.
   *
   * @throws WeirException {@code INVALID_ARGUMENT}
   */
  static CopySpec parse(String json) {
    SpecFields file = new SpecFields(tree(json), "");
    file.allowing(
        "tables",
        "to",
        "into",
        "range-size",
        "element-ttl",
        "row-ttl",
        "overwrite",
        "mass-deletions",
        "drop-masks");
    List<String> tables = file.list("tables", MAX_TABLES, CopySpec::table);
    List<String> whole =
        tables.stream().filter(name -> name.endsWith("*")).map(CopySessions::keyspaceOf).toList();
    Optional<TargetSpec> to = file.section("to").map(TargetSpec::parse);
    Optional<MessageMapping> into =
        file.section("into").map(SpecFields::texts).map(MessageMapping::parse);
    if (to.isPresent() == into.isPresent()) {
      throw file.wrong("to", "give either to or into");
    }
    if (into.isPresent() && (tables.size() > 1 || !whole.isEmpty())) {
      throw file.wrong("tables", "into takes one table");
    }
    for (String key : List.of("element-ttl", "row-ttl")) {
      if (into.isPresent() && file.object().has(key)) {
        throw file.wrong(key, "applies only with to");
      }
    }
    if (to.isPresent() && file.object().has("mass-deletions")) {
      throw file.wrong("mass-deletions", "applies only with into");
    }
    long rangeBytes = file.optional("range-size", CopySpec::bytes).orElse(DEFAULT_RANGE_BYTES);
    return new CopySpec(
        file.object().toString(),
        tables,
        whole,
        to,
        into,
        rangeBytes,
        TtlRule.parse(file, "element-ttl", tables),
        TtlRule.parse(file, "row-ttl", tables),
        file.flag("overwrite").orElse(false),
        file.flag("mass-deletions").orElse(false),
        file.flag("drop-masks").orElse(false));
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
    return SpecFields.matching(TABLE, "KEYSPACE.TABLE or KEYSPACE.*").apply(name);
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
    return parse(plan.spec()).withTables(plan.tables().stream().map(Plan.Table::name).toList());
  }

  CopySpec withTables(List<String> names) {
    return new CopySpec(
        json,
        names,
        wholeKeyspaces,
        to,
        into,
        rangeBytes,
        elementTtl,
        rowTtl,
        overwrites,
        allowsMassDeletions,
        dropsMasks);
  }

  TableRules rules(String table) {
    return new TableRules(elementTtl.of(table), rowTtl.of(table), overwrites);
  }

  /** Names the tables for which the file says what to assume about hidden TTLs. */
  List<String> tablesWithTtlRules() {
    return tables.stream()
        .filter(table -> elementTtl.of(table).isPresent() || rowTtl.of(table).isPresent())
        .toList();
  }

  /**
   * Whether a running copy may go on with {@code next}: it has the same target, and keeps each rule
   * for this copy's tables. It may add rules, and allow or forbid overwriting, mass deletions and
   * dropped masks. The caller compares the tables.
   */
  boolean isAmendedBy(CopySpec next) {
    return to.equals(next.to)
        && tree(json).path("into").equals(tree(next.json).path("into"))
        && elementTtl.isKeptBy(next.elementTtl, tables)
        && rowTtl.isKeptBy(next.rowTtl, tables);
  }

  /** Names the target for people. */
  String target() {
    return to.map(TargetSpec::addresses).orElse("weir");
  }
}

package dev.weir.node.copy;

import dev.weir.node.copy.rows.TableRules.Ttl;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The operator's choice of the TTL that a copy writes where CQL cannot read the real one. In the
 * file of {@code weir copy plan}, {@code element-ttl} covers the elements of collections, and
 * {@code row-ttl} covers row markers.
 *
 * @param entries by {@code keyspace.table}, {@code keyspace.*}, or {@code *} for every table
 */
record TtlRule(String key, Map<String, Ttl> entries) {

  private static final String EVERY_TABLE = "*";

  /** Refuses an entry that names none of {@code tables}, because it would have no effect. */
  static TtlRule parse(SpecFields file, String key, List<String> tables) {
    Map<String, Ttl> entries = new TreeMap<>();
    if (!file.object().path(key).isObject()) {
      file.optional(key, TtlRule::value).ifPresent(ttl -> entries.put(EVERY_TABLE, ttl));
      return new TtlRule(key, entries);
    }
    SpecFields byTable = file.section(key).orElseThrow();
    for (String name : byTable.object().propertyNames()) {
      if (!name.matches(CopySpec.TABLE) || tables.stream().noneMatch(t -> overlap(t, name))) {
        throw byTable.wrong(name, "names no table of this file; use KEYSPACE.TABLE or KEYSPACE.*");
      }
      entries.put(name, byTable.required(name, TtlRule::value));
    }
    return new TtlRule(key, entries);
  }

  private static Ttl value(String text) {
    String word = SpecFields.matching("none|default|cells", "none, default or cells").apply(text);
    return Ttl.valueOf(word.toUpperCase(Locale.ROOT));
  }

  private static boolean overlap(String one, String other) {
    return one.equals(other) || one.equals(wildcard(other)) || other.equals(wildcard(one));
  }

  private static String wildcard(String table) {
    return CopySessions.keyspaceOf(table) + ".*";
  }

  /** Returns a table's setting, from the most specific entry that names the table. */
  Optional<Ttl> of(String table) {
    return Stream.of(table, wildcard(table), EVERY_TABLE)
        .flatMap(name -> Stream.ofNullable(entries.get(name)))
        .findFirst();
  }

  /** Whether {@code next} says the same about each of the tables that this rule covers. */
  boolean isKeptBy(TtlRule next, List<String> tables) {
    return tables.stream().allMatch(name -> of(name).isEmpty() || of(name).equals(next.of(name)));
  }

  /** Describes the entries that name none of the tables for which {@code KEYSPACE.*} stands. */
  Stream<String> strayEntries(List<String> tables) {
    return entries.keySet().stream()
        .filter(name -> !name.endsWith("*") && !tables.contains(name))
        .map(name -> "%s: %s is not among the copied tables".formatted(key, name));
  }
}

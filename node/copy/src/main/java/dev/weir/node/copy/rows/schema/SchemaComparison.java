package dev.weir.node.copy.rows.schema;

import static java.util.stream.Collectors.joining;

import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.ListType;
import com.datastax.oss.driver.api.core.type.MapType;
import com.datastax.oss.driver.api.core.type.SetType;
import com.datastax.oss.driver.api.core.type.TupleType;
import com.datastax.oss.driver.api.core.type.UserDefinedType;
import com.datastax.oss.driver.api.core.type.VectorType;
import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.Column.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Whether a table can be copied into another. Each entry is a text for the operator, which starts
 * with the table's name.
 *
 * @param obstacles what prevents the copy
 * @param losses what the copy cannot keep
 */
public record SchemaComparison(List<String> obstacles, List<String> losses) {

  /** The values of {@code element-ttl} and {@code row-ttl}, for the operator. */
  public static final String CHOICES =
      "none (no expiry), default (the table's TTL) or cells (that of the row's longest-lived cell)";

  public SchemaComparison {
    obstacles = List.copyOf(obstacles);
    losses = List.copyOf(losses);
  }

  public static SchemaComparison of(TableShape source, TableShape target, TableRules rules) {
    return new SchemaComparison(
        named(source, obstacles(source, target, rules)),
        named(source, losses(source, target, rules)));
  }

  private static List<String> named(TableShape table, List<String> texts) {
    return texts.stream().map(text -> table.keyspace() + "." + table.name() + ": " + text).toList();
  }

  private static List<String> obstacles(TableShape source, TableShape target, TableRules rules) {
    List<String> found = new ArrayList<>();
    source.obstacles().forEach(obstacle -> found.add("in the source, " + obstacle));
    target.obstacles().forEach(obstacle -> found.add("in the target, " + obstacle));
    if (!key(source).equals(key(target))) {
      found.add(differs("the primary key", key(source), key(target)));
    }
    for (Column column : source.columns()) {
      Optional<Column> twin = target.column(column.name());
      if (twin.isEmpty()) {
        found.add("the target lacks the column %s %s".formatted(column.name(), declared(column)));
      } else if (!declared(column).equals(declared(twin.get()))) {
        found.add(differs("the column " + column.name(), declared(column), declared(twin.get())));
      }
    }
    // SELECT * would return other columns after the cut-over.
    target.columns().stream()
        .filter(column -> source.column(column.name()).isEmpty())
        .forEach(column -> found.add("only the target has the column " + column.name()));
    // Live writes without a TTL get each table's own default.
    if (source.defaultTtl() != target.defaultTtl()) {
      found.add(differs("default_time_to_live", source.defaultTtl(), target.defaultTtl()));
    }
    if (rules.elementTtl().isEmpty()) {
      names(source, Column::hidesTimes)
          .map(names -> untold("source", names, "set element-ttl in the file to " + CHOICES))
          .ifPresent(found::add);
    }
    return found;
  }

  private static List<String> losses(TableShape source, TableShape target, TableRules rules) {
    List<String> found = new ArrayList<>();
    Predicate<Column> timedInTarget = c -> target.column(c.name()).map(Column::timed).orElse(true);
    rules
        .elementTtl()
        .map(ttl ->
            "they get %s (element-ttl) and a guessed write time, and only their values are compared"
                .formatted(told(ttl, source)))
        .flatMap(
            text -> names(source, Column::hidesTimes).map(names -> untold("source", names, text)))
        .ifPresent(found::add);
    names(source, c -> c.timed() && !timedInTarget.test(c))
        .map(names -> untold("target", names, "only the values are compared"))
        .ifPresent(found::add);
    names(source, c -> c.kind() == Kind.LIST && !timedInTarget.test(c))
        .map(names -> "the elements of " + names + " get the time of the copy as their write time")
        .ifPresent(found::add);
    if (source.has(Kind.COUNTER)) {
      found.add("counters keep their values, but not their write times");
      return found;
    }
    found.add(
        "tombstones are not copied, so the application's write times must be the current time in"
            + " microseconds");
    found.add(ofMarkers(source, rules));
    return found;
  }

  private static String ofMarkers(TableShape source, TableRules rules) {
    String outcome =
        rules
            .rowTtl()
            .map(ttl -> "gets " + told(ttl, source) + " (row-ttl)")
            .orElse("is not copied until the file sets row-ttl to " + CHOICES);
    return source.columns().stream().noneMatch(column -> column.role() == Role.REGULAR)
        ? "no read tells the TTL of a row of key columns alone, so each row " + outcome
        : "no read tells the TTL of a row's key; it lasts if one of the row's cells does, and any"
            + " other row "
            + outcome;
  }

  private static String told(TableRules.Ttl ttl, TableShape table) {
    String byDefault =
        table.defaultTtl() == 0 ? "no TTL" : "the default TTL of " + table.defaultTtl() + " s";
    return switch (ttl) {
      case NONE -> "no TTL";
      case DEFAULT -> byDefault;
      case CELLS -> "the TTL of the row's longest-lived cell, or else " + byDefault;
    };
  }

  private static Optional<String> names(TableShape table, Predicate<Column> chosen) {
    String names = table.columns().stream().filter(chosen).map(Column::name).collect(joining(", "));
    return names.isEmpty() ? Optional.empty() : Optional.of(names);
  }

  private static String untold(String side, String columns, String consequence) {
    return "the %s does not tell the write times and TTLs of %s; %s"
        .formatted(side, columns, consequence);
  }

  private static String differs(String what, Object inSource, Object inTarget) {
    return "%s is %s in the source, but %s in the target".formatted(what, inSource, inTarget);
  }

  private static String key(TableShape table) {
    return table.partitionKey().stream().map(Column::name).collect(joining(", ", "((", ")"))
        + table.clustering().stream()
            .map(c -> ", " + c.name() + (c.role() == Role.DESCENDING ? " DESC" : ""))
            .collect(joining())
        + ")";
  }

  private static String declared(Column column) {
    String type = structure(column.type());
    boolean frozen = column.kind() == Kind.SCALAR && Kind.canHaveElements(column.type());
    return (frozen ? "frozen<" + type + ">" : type)
        + (column.role() == Role.STATIC ? " static" : "");
  }

  /** Spells out user-defined types, because their fields decide what the bytes mean. */
  private static String structure(DataType type) {
    return switch (type) {
      case SetType set -> "set<" + structure(set.getElementType()) + ">";
      case ListType list -> "list<" + structure(list.getElementType()) + ">";
      case MapType map ->
          "map<" + structure(map.getKeyType()) + ", " + structure(map.getValueType()) + ">";
      case VectorType vector ->
          "vector<" + structure(vector.getElementType()) + ", " + vector.getDimensions() + ">";
      case TupleType tuple ->
          tuple.getComponentTypes().stream()
              .map(SchemaComparison::structure)
              .collect(joining(", ", "tuple<", ">"));
      case UserDefinedType fields ->
          IntStream.range(0, fields.getFieldNames().size())
              .mapToObj(i ->
                  fields.getFieldNames().get(i).asInternal()
                      + " "
                      + structure(fields.getFieldTypes().get(i)))
              .collect(joining(", ", fields.getName().asInternal() + "(", ")"));
      default -> type.asCql(false, true);
    };
  }
}

package dev.weir.node.cql.rules;

import dev.weir.node.cql.statements.Partition;
import dev.weir.node.cql.statements.Shape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Files each rule under the narrowest part of its target, so that a request pays only for rules
 * that may fit it. Immutable.
 */
final class RuleIndex {

  /** A rule, with the token of its partition under the present schema. */
  record Entry(ActiveRule active, Target target, Optional<Long> token) {}

  private final Map<Long, List<Entry>> byStatement = new HashMap<>();
  private final Map<Long, List<Entry>> byToken = new HashMap<>();
  private final Map<String, List<Entry>> byCaller = new HashMap<>();
  private final Map<String, List<Entry>> byTable = new HashMap<>();
  private final Set<String> tablesWithPartitions = new HashSet<>();
  private final List<Entry> entries;

  RuleIndex(List<Entry> entries) {
    this.entries = entries;
    for (Entry entry : entries) {
      Target target = entry.target();
      if (!target.partition().isEmpty()) {
        tablesWithPartitions.add(target.table());
        entry.token().ifPresent(token -> file(byToken, token, entry));
      } else if (!target.statement().isEmpty()) {
        file(byStatement, HexFormat.fromHexDigitsToLong(target.statement()), entry);
      } else if (!target.caller().isEmpty()) {
        file(byCaller, target.caller(), entry);
      } else {
        file(byTable, target.table(), entry);
      }
    }
  }

  private static <K> void file(Map<K, List<Entry>> index, K key, Entry entry) {
    index.computeIfAbsent(key, _ -> new ArrayList<>()).add(entry);
  }

  List<Entry> entries() {
    return entries;
  }

  boolean needsPartitions(Shape shape) {
    return !tablesWithPartitions.isEmpty()
        && !Collections.disjoint(tablesWithPartitions, shape.tables());
  }

  /** Returns a new list of the rules that fit, each once. */
  List<ActiveRule> find(Shape shape, List<Partition> partitions, List<String> callerNames) {
    List<Entry> candidates = new ArrayList<>(0);
    collect(byStatement.get(shape.id()), candidates);
    for (int i = 0; i < shape.parts().size(); i++) {
      collect(byStatement.get(shape.parts().get(i).id()), candidates);
    }
    for (String table : shape.tables()) {
      collect(byTable.get(table), candidates);
    }
    for (String name : callerNames) {
      collect(byCaller.get(name), candidates);
    }
    for (Partition partition : partitions) {
      for (Entry entry : byToken.getOrDefault(partition.token(), Collections.emptyList())) {
        if (entry.target().table().equals(partition.keyspace() + "." + partition.table())) {
          candidates.add(entry);
        }
      }
    }
    List<ActiveRule> found = new ArrayList<>(candidates.size());
    for (Entry entry : candidates) {
      if (fits(entry.target(), shape, callerNames) && !found.contains(entry.active())) {
        found.add(entry.active());
      }
    }
    return found;
  }

  private static void collect(@Nullable List<Entry> filed, List<Entry> candidates) {
    if (filed != null) {
      candidates.addAll(filed);
    }
  }

  private static boolean fits(Target target, Shape shape, List<String> callerNames) {
    return (target.table().isEmpty() || shape.tables().contains(target.table()))
        && (target.caller().isEmpty() || callerNames.contains(target.caller()))
        && (target.statement().isEmpty()
            || shape.has(HexFormat.fromHexDigitsToLong(target.statement())));
  }
}

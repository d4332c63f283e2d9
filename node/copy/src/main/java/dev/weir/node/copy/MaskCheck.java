package dev.weir.node.copy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that a copy reads the true values of masked columns, and that its target masks them too.
 * Masks and grants can change at any time, so a running copy repeats the check. Not thread-safe;
 * methods block.
 */
final class MaskCheck {

  private final CopySessions sessions;
  private final Masks source;
  private Optional<Masks> target = Optional.empty();

  MaskCheck(CopySessions sessions, CopyHost host) {
    this.sessions = sessions;
    this.source = new Masks(sessions.source(), host.source().login());
  }

  /** Returns the source's masked columns, by table. */
  Map<String, List<String>> columns(CopySpec spec) {
    return source.columns(spec.tables());
  }

  /** Returns an obstacle for each table of which a copy would store masks. */
  Map<String, String> hiddenInSource(Map<String, List<String>> masked) {
    return source.hidden(masked, "source");
  }

  /** Returns the obstacles in the target, which must have been reached. */
  List<String> ofTarget(CopySpec spec, Map<String, List<String>> masked) {
    Map<String, List<String>> inTarget = inTarget(spec);
    List<String> obstacles = new ArrayList<>();
    target.ifPresent(masks -> obstacles.addAll(masks.hidden(inTarget, "target").values()));
    String remedy =
        target.filter(Masks::areSupported).isPresent()
            ? "run the ALTER statements that weir copy plan prints"
            : "it has no masks, so take the table out";
    lacking(spec, masked, inTarget)
        .forEach((table, columns) ->
            obstacles.add(
                ("%s: the target would show the masked values of %s to every reader; %s, or set"
                        + " drop-masks: true in the file")
                    .formatted(table, String.join(", ", columns), remedy)));
    return obstacles;
  }

  /** Returns the statements that create the masks which the target lacks, by table. */
  Map<String, List<String>> statements(CopySpec spec, Map<String, List<String>> masked) {
    Map<String, List<String>> lacking = lacking(spec, masked, inTarget(spec));
    if (target.filter(Masks::areSupported).isEmpty()) {
      return Map.of();
    }
    lacking.replaceAll(source::statements);
    return lacking;
  }

  private Map<String, List<String>> inTarget(CopySpec spec) {
    if (target.isEmpty()) {
      target =
          sessions
              .targetAccess()
              .flatMap(
                  access -> sessions.target().map(session -> new Masks(session, access.login())));
    }
    return target.map(masks -> masks.columns(spec.tables())).orElse(Map.of());
  }

  private static Map<String, List<String>> lacking(
      CopySpec spec, Map<String, List<String>> masked, Map<String, List<String>> inTarget) {
    Map<String, List<String>> lacking = new TreeMap<>();
    masked.forEach((table, columns) -> {
      List<String> present = inTarget.getOrDefault(table, List.of());
      List<String> absent = columns.stream().filter(each -> !present.contains(each)).toList();
      if (!absent.isEmpty() && !spec.dropsMasks()) {
        lacking.put(table, absent);
      }
    });
    return lacking;
  }
}

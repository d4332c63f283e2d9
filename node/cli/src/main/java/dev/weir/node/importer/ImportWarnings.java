package dev.weir.node.importer;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts what an import assumed and what it left out, for its report. A kind is the text of a
 * warning, such as "lines above the header". Not thread-safe.
 */
public final class ImportWarnings {

  /** A kind may quote the source, so the number of kinds needs a bound. */
  private static final int MAX_KINDS = 50;

  private final Map<String, Long> assumed = new LinkedHashMap<>();
  private final Map<String, Long> lost = new LinkedHashMap<>();

  public void assume(String kind) {
    count(assumed, kind);
  }

  public void lose(String kind) {
    count(lost, kind);
  }

  public Map<String, Long> assumed() {
    return Collections.unmodifiableMap(assumed);
  }

  public Map<String, Long> lost() {
    return Collections.unmodifiableMap(lost);
  }

  private static void count(Map<String, Long> counts, String kind) {
    boolean fits = counts.size() < MAX_KINDS || counts.containsKey(kind);
    counts.merge(fits ? kind : "other kinds", 1L, Long::sum);
  }
}

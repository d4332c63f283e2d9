package dev.weir.node.importer;

import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts what an import assumed and what it left out, for its report. A kind is the text of a
 * warning, such as "lines above the header". Also collects the {@link Question}s that the source
 * leaves open. Not thread-safe.
 */
public final class ImportWarnings {

  /** A kind may quote the source, so the number of kinds needs a bound. */
  private static final int MAX_KINDS = 50;

  private final Map<String, Long> assumed = new LinkedHashMap<>();
  private final Map<String, Long> lost = new LinkedHashMap<>();
  private final Map<Question, Question.Open> asked = new EnumMap<>(Question.class);
  private final Set<Question> settled = EnumSet.noneOf(Question.class);

  /** Records a guess that an option would replace. The reader goes on, for the dry run's report. */
  public void ask(Question question, SourceLocation location, String problem) {
    asked.putIfAbsent(question, new Question.Open(question, location, problem));
  }

  /** Records that the source itself answers a question, for all of its messages. */
  public void settle(Question question) {
    settled.add(question);
  }

  public List<Question.Open> open() {
    return asked.values().stream().filter(each -> !settled.contains(each.question())).toList();
  }

  /** Records the use of a format's rule that no option changes. */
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

package dev.weir.node.foundation.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggests corrections for misspelt words. */
public final class SpellingSuggestions {

  private SpellingSuggestions() {}

  /** Returns the candidate with the smallest edit distance, however large. */
  public static Optional<String> nearest(String word, Collection<String> candidates) {
    return candidates.stream()
        .min(Comparator.comparingInt(each -> distance(lower(each), lower(word))));
  }

  /**
   * Returns the nearest candidate that contains the word, or differs in at most a third of its
   * characters.
   */
  public static Optional<String> suggestion(String word, Collection<String> candidates) {
    return nearest(
        word, candidates.stream().filter(each -> isClose(lower(word), lower(each))).toList());
  }

  private static boolean isClose(String word, String candidate) {
    return (word.length() > 2 && candidate.contains(word))
        || distance(word, candidate) <= candidate.length() / 3;
  }

  private static String lower(String word) {
    return word.toLowerCase(Locale.ROOT);
  }

  /** Levenshtein's distance. */
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substituted = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substituted, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}

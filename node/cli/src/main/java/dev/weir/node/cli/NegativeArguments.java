package dev.weir.node.cli;

import java.util.regex.Pattern;

/**
 * Allows negative numbers as arguments: {@code weir get 42 -123}.
 *
 * <p>The parser would read them as unknown options. So they get a prefix that no argument can
 * contain, and every converter removes it.
 */
final class NegativeArguments {

  private static final char MARK = '\0';
  private static final Pattern BELOW_ZERO = Pattern.compile("-\\d.*", Pattern.DOTALL);

  private NegativeArguments() {}

  static String[] mark(String... arguments) {
    String[] marked = arguments.clone();
    for (int i = 0; i < marked.length; i++) {
      if (BELOW_ZERO.matcher(marked[i]).matches()) {
        marked[i] = MARK + marked[i];
      }
    }
    return marked;
  }

  /** Removes the prefix from an argument, or from a message that quotes arguments. */
  static String unmark(String text) {
    return text.indexOf(MARK) < 0 ? text : text.replace(String.valueOf(MARK), "");
  }
}

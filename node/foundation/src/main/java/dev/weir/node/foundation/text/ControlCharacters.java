package dev.weir.node.foundation.text;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Escapes the characters that start a line, command a terminal or change the direction of text.
 * Every log and every output format goes through this class.
 */
public final class ControlCharacters {

  private ControlCharacters() {}

  /** The text as one line. Escaping it again changes nothing. */
  public static String escape(String text) {
    return escape(text, ControlCharacters::isControl);
  }

  /** The text as one line of at most {@code maxLength} characters. A cut line ends with "…". */
  public static String escape(String text, int maxLength) {
    String line = escape(text.length() > maxLength ? text.substring(0, maxLength + 1) : text);
    if (line.length() <= maxLength) {
      return line;
    }
    int end = maxLength - 1;
    return line.substring(0, Character.isHighSurrogate(line.charAt(end - 1)) ? end - 1 : end) + "…";
  }

  /** The same JSON value, with escapes for the control characters that JSON allows in strings. */
  public static String escapeJson(String json) {
    return escape(json, c -> c >= ' ' && isControl(c));
  }

  /** A stack trace in which each exception's message stays on one line. */
  public static String stackTrace(Throwable thrown) {
    StringWriter trace = new StringWriter();
    thrown.printStackTrace(
        new PrintWriter(trace) {
          @Override
          public void println(@Nullable Object line) {
            String text = String.valueOf(line);
            String content = text.stripLeading();
            println("\t".repeat(text.length() - content.length()) + escape(content));
          }
        });
    return trace.toString();
  }

  private static String escape(String text, IntPredicate needsEscape) {
    StringBuilder escaped = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (needsEscape.test(c)) {
        escaped
            .append(text, copied, i)
            .append(c == '\n' ? "\\n" : "\\u" + HexFormat.of().toHexDigits(c));
        copied = i + 1;
      }
    }
    return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
  }

  /** C0, DEL, C1, the line and paragraph separators, and Unicode's Bidi_Control. */
  private static boolean isControl(int c) {
    return Character.isISOControl(c)
        || c == 0x061c
        || c == 0x200e
        || c == 0x200f
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }
}

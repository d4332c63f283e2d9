package dev.weir.node.cli.command;

import java.util.SplittableRandom;

/**
 * Applies ANSI colours to text.
 *
 * @param isColoured false leaves text unchanged
 */
public record AnsiStyle(boolean isColoured) {

  /**
   * Stands for the ANSI escape sequence until {@link #render} has escaped the data's own control
   * characters. It is random, so that no data contains it.
   */
  private static final String MARK = "<" + new SplittableRandom().nextLong() + ">";

  public String bold(String text) {
    return with("1m", text);
  }

  public String dim(String text) {
    return with("2m", text);
  }

  public String green(String text) {
    return with("32m", text);
  }

  public String red(String text) {
    return with("31m", text);
  }

  public String cyan(String text) {
    return with("36m", text);
  }

  /** One line for a terminal: the colours of this class are its only control characters. */
  String render(String text) {
    return TerminalEscaping.text(text).replace(MARK, "\u001b[");
  }

  private String with(String code, String text) {
    return isColoured ? MARK + code + text + MARK + "0m" : text;
  }
}

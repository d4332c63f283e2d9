package dev.weir.node.cli;

import java.util.SplittableRandom;

/**
 * Colours of text, or none.
 *
 * @param isColoured whether the reader is a terminal that wants colours
 */
public record Style(boolean isColoured) {

  /** Stands for the start of a colour until {@link #render}. It is random, so no data holds it. */
  private static final String MARK = "<" + new SplittableRandom().nextLong() + ">";

  /** For what matters most. */
  public String bold(String text) {
    return with("1m", text);
  }

  /** For what matters least. */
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
    return Plain.text(text).replace(MARK, "\u001b[");
  }

  private String with(String code, String text) {
    return isColoured ? MARK + code + text + MARK + "0m" : text;
  }
}

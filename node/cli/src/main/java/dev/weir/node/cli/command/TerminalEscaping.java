package dev.weir.node.cli.command;

import dev.weir.node.foundation.text.ControlCharacters;

/**
 * Makes text safe for a terminal. {@link Output} applies it; tables need it to measure their cells.
 */
public final class TerminalEscaping {

  private TerminalEscaping() {}

  /** The text as one line, with a space for each tab and other control characters escaped. */
  public static String text(String text) {
    return ControlCharacters.escape(text.replace('\t', ' '));
  }
}

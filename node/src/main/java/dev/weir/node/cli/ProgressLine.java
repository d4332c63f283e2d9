package dev.weir.node.cli;

/**
 * A progress line on standard error. A terminal redraws it in place; a pipe or file gets every
 * fifth update.
 */
public final class ProgressLine {

  private static final int QUIET_LINES = 5;

  private final Output output;
  private int lines;

  public ProgressLine(Output output) {
    this.output = output;
  }

  public void show(String text) {
    if (output.errIsTerminal()) {
      output.err().print("\r\u001b[K" + TerminalEscaping.text(text));
      output.err().flush();
    } else if (++lines % QUIET_LINES == 0) {
      output.note(text);
    }
  }

  /** Ends the line, so that the last update stays visible. */
  public void end() {
    if (output.errIsTerminal()) {
      output.note("");
    }
  }
}

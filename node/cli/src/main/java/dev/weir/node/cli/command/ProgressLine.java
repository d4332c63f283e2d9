package dev.weir.node.cli.command;

import me.tongfei.progressbar.DelegatingProgressBarConsumer;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/**
 * A progress line on standard error. A terminal redraws it in place; a pipe or file gets every
 * fifth update.
 */
public final class ProgressLine {

  public static final ProgressBarStyle BAR_STYLE = ProgressBarStyle.UNICODE_BLOCK;

  private static final int QUIET_LINES = 5;

  /** A line that wraps cannot be redrawn, and a terminal starts with 80 columns. */
  private static final int BAR_COLUMNS = 79;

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

  /**
   * Prepares a bar that draws on this line from the library's thread. A pipe or file gets it every
   * ten seconds.
   *
   * @param max negative if unknown
   */
  public ProgressBarBuilder bar(String task, long max) {
    return new ProgressBarBuilder()
        .setTaskName(task)
        .setStyle(BAR_STYLE)
        .setInitialMax(max)
        .continuousUpdate()
        .setUpdateIntervalMillis(output.errIsTerminal() ? 200 : 10_000 / QUIET_LINES)
        .setConsumer(new DelegatingProgressBarConsumer(this::show, BAR_COLUMNS));
  }

  /** Makes room for other text. */
  public void clear() {
    if (output.errIsTerminal()) {
      show("");
    }
  }

  /** Ends the line, so that the last update stays visible. */
  public void end() {
    if (output.errIsTerminal()) {
      output.note("");
    }
  }
}

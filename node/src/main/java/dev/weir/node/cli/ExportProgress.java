package dev.weir.node.cli;

import dev.weir.messages.Ticker;
import dev.weir.node.export.ExportPosition;
import dev.weir.node.export.Exporter;
import java.time.Duration;

/** The progress bar of an export. Without a terminal it is a line every ten seconds. */
final class ExportProgress implements Exporter.Listener, AutoCloseable {

  private static final int WIDTH = 30;

  private final ProgressLine line;
  private final Ticker ticker;
  private final Duration interval;
  private long dueNanos;
  private boolean isShown;

  ExportProgress(Output output, Ticker ticker) {
    this.line = new ProgressLine(output);
    this.ticker = ticker;
    this.interval = Duration.ofMillis(output.errIsTerminal() ? 200 : 2_000);
    this.dueNanos = ticker.nanos();
  }

  @Override
  public void progressed(ExportPosition position, double done) {
    if (ticker.nanos() - dueNanos < 0 && done < 1) {
      return;
    }
    dueNanos = ticker.nanos() + interval.toNanos();
    isShown = true;
    int filled = (int) (done * WIDTH);
    line.show(
        "export %3d%% │%s%s│ %,d messages"
            .formatted(
                (int) (done * 100),
                "█".repeat(filled),
                " ".repeat(WIDTH - filled),
                position.messages()));
  }

  @Override
  public void close() {
    if (isShown) {
      line.end();
    }
  }
}

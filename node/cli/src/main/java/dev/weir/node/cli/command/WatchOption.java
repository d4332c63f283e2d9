package dev.weir.node.cli.command;

import dev.weir.messages.WeirException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Mixin with {@code --watch}, which repeats a command every second. */
public final class WatchOption {

  private static final long EVERY_MILLIS = 1_000;

  @Option(
      names = "--watch",
      description = "Refresh every second until Ctrl-C. With -o json, print one line each time.")
  private boolean watch;

  /** A fetched result, ready to print. */
  @FunctionalInterface
  public interface Snapshot {

    /**
     * Prints the result.
     *
     * @return an {@link ExitStatus}
     */
    int show(Output output);
  }

  /**
   * Fetches and prints once or, with {@code --watch}, until Ctrl-C. Only a failure of the first
   * fetch is thrown; later ones are printed.
   *
   * @return the exit status of the last round
   */
  public int run(CommandContext context, Supplier<Snapshot> fetch) throws InterruptedException {
    Output output = context.output();
    int status = fetch.get().show(output);
    if (!watch) {
      return status;
    }
    CountDownLatch stopped = new CountDownLatch(1);
    try (var _ = context.onInterrupt(stopped::countDown)) {
      output.flush();
      while (!stopped.await(EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
        status = refresh(output, fetch);
        output.flush();
      }
    }
    return status;
  }

  private static int refresh(Output output, Supplier<Snapshot> fetch) {
    try {
      Snapshot snapshot = fetch.get();
      output.redraw();
      return snapshot.show(output);
    } catch (WeirException e) {
      output.note("weir: %s: %s".formatted(e.code(), e.getMessage()));
      return ExitStatus.of(e.code());
    }
  }
}

package dev.weir.node.cli;

import dev.weir.messages.WeirException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Mixin with {@code --watch}, which repeats a command every second. */
public final class Watching {

  private static final long EVERY_MILLIS = 1_000;

  @Option(
      names = "--watch",
      description =
          "Show it anew every second, until Ctrl-C; with -o json, one object a line each time.")
  private boolean watch;

  /** A fetched result, ready to print. */
  @FunctionalInterface
  interface Picture {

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
  int run(Shell shell, Supplier<Picture> look) throws InterruptedException {
    Output output = shell.output();
    int status = look.get().show(output);
    if (!watch) {
      return status;
    }
    CountDownLatch enough = new CountDownLatch(1);
    try (var _ = shell.onInterrupt(enough::countDown)) {
      output.flush();
      while (!enough.await(EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
        status = again(output, look);
        output.flush();
      }
    }
    return status;
  }

  private static int again(Output output, Supplier<Picture> look) {
    try {
      Picture picture = look.get();
      output.redraw();
      return picture.show(output);
    } catch (WeirException e) {
      output.note("weir: %s: %s".formatted(e.code(), Plain.text(String.valueOf(e.getMessage()))));
      return ExitStatus.of(e.code());
    }
  }
}

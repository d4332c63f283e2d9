package dev.weir.node.cli.command;

import dev.weir.messages.Deadline;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.text.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mixin with {@code --timeout}. */
public final class TimeoutOption {

  private static final Duration DEFAULT = Duration.ofSeconds(5);

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "Timeout of each request, such as 500ms or 30s (default: 5s).")
  private @Nullable Duration timeout;

  /** Returns the timeout, after checking its range. */
  public Duration checked() {
    Duration each = timeout != null ? timeout : DEFAULT;
    if (!each.isPositive() || each.compareTo(Deadline.MAX) > 0) {
      throw WeirException.invalid(
          "--timeout %s is out of range: use 1ms to %ds"
              .formatted(Durations.format(each), Deadline.MAX.toSeconds()));
    }
    return each;
  }
}

package dev.weir.node.foundation.text;

import java.math.BigInteger;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations such as {@code 500ms}, {@code 90s} and {@code 1d12h}. */
public final class Durations {

  private static final Pattern PART = Pattern.compile("\\s*(\\d+)\\s*(ms|[smhdw])");

  /** A longer part would overflow the callers' milliseconds and instants. */
  private static final Duration MAX_PART = Duration.ofDays(7 * 999_999_999L);

  private Durations() {}

  /**
   * Parses numbers with the units ms, s, m, h, d and w.
   *
   * @throws IllegalArgumentException for any other text
   */
  public static Duration parse(String text) {
    Duration sum = Duration.ZERO;
    Matcher part = PART.matcher(text);
    int end = 0;
    while (part.lookingAt()) {
      BigInteger number = new BigInteger(part.group(1));
      Duration unit = unit(part.group(2));
      if (number.compareTo(BigInteger.valueOf(MAX_PART.dividedBy(unit))) > 0) {
        break;
      }
      sum = sum.plus(unit.multipliedBy(number.longValue()));
      end = part.end();
      part.region(end, text.length());
    }
    if (end == 0 || end < text.length()) {
      throw new IllegalArgumentException(
          "'%s' is not a duration such as 500ms, 30s or 1h30m".formatted(text));
    }
    return sum;
  }

  /** Formats a duration with its two largest units, down to seconds. */
  public static String format(Duration duration) {
    if (duration.toHours() > 0) {
      return "%dh%dm".formatted(duration.toHours(), duration.toMinutesPart());
    }
    return duration.toMinutes() > 0
        ? "%dm%ds".formatted(duration.toMinutes(), duration.toSecondsPart())
        : "%ds".formatted(duration.toSeconds());
  }

  private static Duration unit(String unit) {
    return switch (unit) {
      case "ms" -> Duration.ofMillis(1);
      case "s" -> Duration.ofSeconds(1);
      case "m" -> Duration.ofMinutes(1);
      case "h" -> Duration.ofHours(1);
      case "d" -> Duration.ofDays(1);
      default -> Duration.ofDays(7);
    };
  }
}

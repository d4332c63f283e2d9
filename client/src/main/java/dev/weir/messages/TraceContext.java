package dev.weir.messages;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A span of a sampled trace, as in W3C Trace Context. A request that is not sampled has no context.
 *
 * @param traceIdHigh the trace id's first eight bytes
 * @param traceIdLow the trace id's last eight bytes; the whole id is not zero
 * @param spanId the parent of the receiver's spans; not zero
 */
public record TraceContext(long traceIdHigh, long traceIdLow, long spanId) {

  private static final HexFormat HEX = HexFormat.of();

  /** Versions after 00 may append fields. An odd last digit of the flags means "sampled". */
  private static final Pattern SAMPLED =
      Pattern.compile(
          "(?!ff|00.{53}-)[0-9a-f]{2}-([0-9a-f]{16})([0-9a-f]{16})-([0-9a-f]{16})"
              + "-[0-9a-f][13579bdf](?:-.*)?");

  public TraceContext {
    if (!isValid(traceIdHigh, traceIdLow, spanId)) {
      throw WeirException.invalid("a trace id or span id is zero");
    }
  }

  /** Returns the context with these ids; empty if one of them is zero. */
  public static Optional<TraceContext> of(long traceIdHigh, long traceIdLow, long spanId) {
    return isValid(traceIdHigh, traceIdLow, spanId)
        ? Optional.of(new TraceContext(traceIdHigh, traceIdLow, spanId))
        : Optional.empty();
  }

  /** Parses a {@code traceparent} header; empty if it is malformed or not sampled. */
  public static Optional<TraceContext> parse(String traceparent) {
    Matcher fields = SAMPLED.matcher(traceparent);
    return fields.matches()
        ? of(
            HexFormat.fromHexDigitsToLong(fields.group(1)),
            HexFormat.fromHexDigitsToLong(fields.group(2)),
            HexFormat.fromHexDigitsToLong(fields.group(3)))
        : Optional.empty();
  }

  /** Returns the trace id as 32 hexadecimal digits. */
  public String traceId() {
    return HEX.toHexDigits(traceIdHigh) + HEX.toHexDigits(traceIdLow);
  }

  /** Returns the {@code traceparent} header. */
  @Override
  public String toString() {
    return "00-" + traceId() + "-" + HEX.toHexDigits(spanId) + "-01";
  }

  private static boolean isValid(long traceIdHigh, long traceIdLow, long spanId) {
    return (traceIdHigh | traceIdLow) != 0 && spanId != 0;
  }
}

package dev.weir.node.cli.messages;

import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.node.foundation.text.Durations;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in a channel's history, given as a message id or a time. Ids begin with their time, so
 * a time converts to an id.
 *
 * @param id the message id, or the lowest id of that time
 * @param isTime whether a time was given
 */
public record TimeOrId(MessageId id, boolean isTime) {

  /** The forms that {@link #parse} accepts, for help texts. */
  static final String FORMS =
      "a message id, a time (2014-12-25, 2014-12-25T09:14Z; UTC by default), or an age (2h ago,"
          + " 3d12h ago)";

  /** Unix times from 2001 on have ten digits of seconds. */
  private static final Pattern UNIX_TIME = Pattern.compile("([1-3]\\d{9})(\\d{3}){0,2}");

  private static final Pattern YEAR_OR_DATE = Pattern.compile("(19|20)\\d{2}(\\d{4})?");
  private static final Pattern ID = Pattern.compile("-?\\d+");
  private static final Pattern AGE = Pattern.compile("(.*?)(?:\\s*ago)?");
  private static final Pattern DATE = Pattern.compile("\\d{4}-\\d{2}-\\d{2}");
  private static final Pattern ZONE = Pattern.compile(".*T.*(Z|[+-]\\d{2}(:?\\d{2})?)");

  /**
   * Parses an id or a time.
   *
   * @throws IllegalArgumentException if the text is neither
   */
  public static TimeOrId parse(String text, InstantSource clock) {
    String trimmed = text.strip();
    if (ID.matcher(trimmed).matches()) {
      return new TimeOrId(id(trimmed), false);
    }
    long millis;
    try {
      millis = time(trimmed, clock).toEpochMilli();
    } catch (DateTimeException | ArithmeticException | IllegalArgumentException _) {
      throw new IllegalArgumentException("'%s' is not %s".formatted(text, FORMS));
    }
    return new TimeOrId(MessageId.floor(millis), true);
  }

  /**
   * Parses a message id.
   *
   * @throws IllegalArgumentException if it is not a valid id
   */
  public static MessageId id(String text) {
    try {
      MessageId id = new MessageId(Long.parseLong(text.strip()));
      if (id.isValid()) {
        return id;
      }
    } catch (NumberFormatException _) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "'%s' is not a message id: a 64-bit number, %s or higher".formatted(text, MessageId.MIN));
  }

  /** Describes how the argument was parsed. */
  String describe() {
    return isTime
        ? MessageFormatter.time(id.time())
        : "id %s (%s)".formatted(id, MessageFormatter.time(id.time()));
  }

  /**
   * Returns a warning if the id looks like a time. It stays an id, because ids of January 2015 are
   * that small.
   */
  Optional<String> ambiguityWarning() {
    if (isTime) {
      return Optional.empty();
    }
    String read = "weir: read as message %s; ".formatted(describe());
    Matcher unix = UNIX_TIME.matcher(id.toString());
    if (unix.matches()) {
      return Optional.of(
          read
              + "for that Unix time write "
              + Instant.ofEpochSecond(Long.parseLong(unix.group(1))));
    }
    return YEAR_OR_DATE.matcher(id.toString()).matches()
        ? Optional.of(read + "for a date write YYYY-MM-DD")
        : Optional.empty();
  }

  Slice before() {
    return Slice.before(id);
  }

  /** Selects the earliest messages after the id, or from the time on. */
  Slice after() {
    return Slice.after(above());
  }

  /** Selects the latest messages after the id, or from the time on. */
  Slice since() {
    return Slice.since(above());
  }

  Slice around() {
    return Slice.around(id);
  }

  private MessageId above() {
    return isTime ? new MessageId(id.value() - 1) : id;
  }

  private static Instant time(String text, InstantSource clock) {
    if (text.equals("now")) {
      return clock.instant();
    }
    if (DATE.matcher(text).matches()) {
      return LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
    }
    String iso = text.replaceFirst("^(\\d{4}-\\d{2}-\\d{2}) ", "$1T");
    if (ZONE.matcher(iso).matches()) {
      return OffsetDateTime.parse(iso).toInstant();
    }
    if (iso.indexOf('T') > 0) {
      return LocalDateTime.parse(iso).toInstant(ZoneOffset.UTC);
    }
    var age = AGE.matcher(text);
    Duration back = Durations.parse(age.matches() ? age.group(1) : text);
    return clock.instant().minus(back);
  }
}

package dev.weir.node.foundation.auth;

import dev.weir.topology.ChannelId;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The message channels that an access token allows, such as one tenant's. The text form is a
 * comma-separated list like {@code 42,1000..1999}, or {@code *} for all channels.
 *
 * @param intervals at most {@value #MAX}
 */
public record ChannelScope(List<Interval> intervals) {

  /** The number of intervals that fit into an access token. */
  public static final int MAX = 64;

  public static final ChannelScope ALL =
      new ChannelScope(List.of(new Interval(Long.MIN_VALUE, Long.MAX_VALUE)));

  private static final String EVERY = "*";
  private static final Pattern INTERVAL = Pattern.compile("(-?\\d{1,19})(?:\\.\\.(-?\\d{1,19}))?");

  /** Consecutive channel ids, both ends inclusive. */
  public record Interval(long first, long last) {

    public Interval {
      if (first > last) {
        throw new IllegalArgumentException("%d..%d ends before it begins".formatted(first, last));
      }
    }

    boolean contains(long channel) {
      return first <= channel && channel <= last;
    }

    @Override
    public String toString() {
      return first == last ? Long.toString(first) : first + ".." + last;
    }
  }

  public ChannelScope {
    intervals = List.copyOf(intervals);
    if (intervals.size() > MAX) {
      throw new IllegalArgumentException(
          "%d channel intervals; the limit is %d".formatted(intervals.size(), MAX));
    }
  }

  /**
   * Parses the output of {@link #toString}.
   *
   * @throws IllegalArgumentException naming the invalid part
   */
  public static ChannelScope parse(String text) {
    if (text.equals(EVERY)) {
      return ALL;
    }
    return new ChannelScope(
        Arrays.stream(text.split(","))
            .map(String::strip)
            .filter(part -> !part.isEmpty())
            .map(ChannelScope::stretch)
            .toList());
  }

  private static Interval stretch(String text) {
    Matcher matcher = INTERVAL.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "'%s' is not a channel or an interval: use 42, 1000..1999 or *".formatted(text));
    }
    long first = Long.parseLong(matcher.group(1));
    String last = matcher.group(2);
    return new Interval(first, last == null ? first : Long.parseLong(last));
  }

  public boolean contains(ChannelId channel) {
    return intervals.stream().anyMatch(interval -> interval.contains(channel.value()));
  }

  @Override
  public String toString() {
    return equals(ALL)
        ? EVERY
        : intervals.stream().map(Interval::toString).collect(Collectors.joining(","));
  }
}

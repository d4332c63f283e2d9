package dev.weir.node.ingest;

import dev.weir.topology.ChannelId;
import java.text.Normalizer;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * A channel or an author as people write it: a 64-bit number that is used as it is, or any other
 * text, a name, which has a stable number.
 *
 * @param text as it was written
 * @param id the number itself, or {@link ChannelId#stableId} of the name
 * @param isName whether the text is a name
 */
public record NumberOrName(String text, long id, boolean isName) {

  /** Longer than any 64-bit number. */
  private static final int MAX_DIGITS = 20;

  /** Signed, with a zero fraction, with an exponent, in groups of three digits, or too large. */
  private static final Pattern ALMOST_A_NUMBER =
      Pattern.compile(
          "\\+\\d+|[+-]?(\\d+[.,]0+|\\d[.,]\\d+[eE]\\+?\\d+|\\d[eE]\\+\\d+"
              + "|\\d{1,3}([,.'’\\h]\\d{3}){2,6}([.,]0+)?|\\d{1,3},\\d{3}|[1-9]\\d{18,19})");

  /**
   * Reads a number in its only plain form; everything else, such as {@code 007}, is a name. Exports
   * write ids as strings, because JavaScript rounds large numbers: so both forms mean one id.
   */
  public static NumberOrName parse(String text) {
    OptionalLong number = number(text);
    return new NumberOrName(
        text, number.orElseGet(() -> ChannelId.stableId(text)), number.isEmpty());
  }

  /** The number, if the text is one in its plain form. */
  public static OptionalLong number(String text) {
    if (text.length() > MAX_DIGITS || !mayBeNumber(text)) {
      return OptionalLong.empty();
    }
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? OptionalLong.of(number) : OptionalLong.empty();
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }

  /**
   * Reads a channel: without surrounding white space, and a name in Unicode's form NFC.
   *
   * @throws IllegalArgumentException if the text is blank, or almost a number
   */
  public static NumberOrName channel(String text) {
    NumberOrName channel = parse(Normalizer.normalize(text.strip(), Normalizer.Form.NFC));
    if (channel.text.isEmpty()) {
      throw new IllegalArgumentException("channel is empty");
    }
    if (channel.isName && isAlmostANumber(channel.text)) {
      throw new IllegalArgumentException(
          "channel \"%s\" is almost a number: write a 64-bit number in plain digits,"
                  .formatted(channel)
              + " or %d for the channel of this name".formatted(channel.id));
    }
    return channel;
  }

  /** Whether the text is an integer as a spreadsheet or a floating-point type rewrites it. */
  public static boolean isAlmostANumber(String text) {
    return (mayBeNumber(text) || text.startsWith("+"))
        && ALMOST_A_NUMBER.matcher(text).matches()
        && number(text).isEmpty();
  }

  /** A number. */
  public static NumberOrName of(long number) {
    return new NumberOrName(Long.toString(number), number, false);
  }

  private static boolean mayBeNumber(String text) {
    return !text.isEmpty() && (text.charAt(0) == '-' || Character.isDigit(text.charAt(0)));
  }

  @Override
  public String toString() {
    return text;
  }
}

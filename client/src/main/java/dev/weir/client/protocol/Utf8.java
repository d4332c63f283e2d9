package dev.weir.client.protocol;

import dev.weir.messages.Body;
import dev.weir.messages.WeirException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Strict UTF-8 conversion. Rejects input for which the JDK would substitute a question mark or
 * U+FFFD.
 */
final class Utf8 {

  private static final char REPLACEMENT = '\uFFFD';

  /** The high bit of each of eight bytes. */
  private static final long BEYOND_ASCII = 0x8080_8080_8080_8080L;

  private Utf8() {}

  /** The encoded size in bytes. */
  static int length(String text) {
    return Body.utf8Length(text);
  }

  /**
   * Encodes a text.
   *
   * @throws WeirException INVALID_ARGUMENT if it has an unpaired surrogate
   */
  static byte[] encode(String text) {
    int lone = indexOfLoneSurrogate(text);
    if (lone >= 0) {
      throw WeirException.invalid(
          "text has an unpaired surrogate U+%04X at %d: UTF-8 cannot hold it"
              .formatted((int) text.charAt(lone), lone));
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Truncates a text and replaces unpaired surrogates with question marks. */
  static String lenient(String text, int maxChars) {
    String start = text.substring(0, Math.min(maxChars, text.length()));
    return indexOfLoneSurrogate(start) < 0
        ? start
        : new String(start.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  /** Whether the next {@code length} bytes are valid UTF-8. The position does not change. */
  static boolean isUtf8(ByteBuffer buffer, int length) {
    int at = buffer.position();
    int end = at + length;
    while (end - at >= Long.BYTES && (buffer.getLong(at) & BEYOND_ASCII) == 0) {
      at += Long.BYTES;
    }
    while (at < end && buffer.get(at) >= 0) {
      at++;
    }
    if (at == end) {
      return true;
    }
    byte[] rest = new byte[end - at];
    buffer.get(at, rest);
    return decode(rest).isPresent();
  }

  /** Empty if the bytes are not valid UTF-8. */
  static Optional<String> decode(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    // Malformed bytes become U+FFFD, so only a text that has one needs the slow, strict decoder.
    return text.indexOf(REPLACEMENT) < 0 ? Optional.of(text) : decodeStrictly(bytes);
  }

  private static Optional<String> decodeStrictly(byte[] bytes) {
    try {
      return Optional.of(
          StandardCharsets.UTF_8
              .newDecoder()
              .onMalformedInput(CodingErrorAction.REPORT)
              .onUnmappableCharacter(CodingErrorAction.REPORT)
              .decode(ByteBuffer.wrap(bytes))
              .toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  private static int indexOfLoneSurrogate(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c)) {
        boolean paired =
            Character.isHighSurrogate(c)
                && i + 1 < text.length()
                && Character.isLowSurrogate(text.charAt(i + 1));
        if (!paired) {
          return i;
        }
        i++;
      }
    }
    return -1;
  }
}

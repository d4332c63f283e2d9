package dev.weir.messages;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A message's text and opaque payload. Always replaced as a whole.
 *
 * <p>Text received as bytes is decoded lazily, because a node passes most messages on unread.
 * Immutable and thread-safe.
 */
public final class Body {

  /** The hard limit on text plus payload, so that a body always fits in a frame. */
  public static final int MAX_BYTES = 512 * 1024;

  /** The encoded text; null if the body was created from a string. */
  private final @Nullable Payload utf8;

  private final Payload payload;

  /** Decoded on first use. The race between threads is benign. */
  private @Nullable String content;

  /** Creates a body with text and payload. */
  public Body(String content, Payload payload) {
    this.utf8 = null;
    this.content = Objects.requireNonNull(content);
    this.payload = payload;
  }

  private Body(Payload utf8, Payload payload) {
    this.utf8 = utf8;
    this.payload = payload;
  }

  /** Creates a body without a payload. */
  public static Body of(String content) {
    return new Body(content, Payload.EMPTY);
  }

  /**
   * Creates a body from encoded text.
   *
   * @param utf8 must be valid UTF-8
   */
  public static Body ofUtf8(Payload utf8, Payload payload) {
    return new Body(utf8, payload);
  }

  /** The text. */
  public String content() {
    String made = content;
    if (made == null) {
      made = utf8 == null ? "" : utf8.text(StandardCharsets.UTF_8);
      content = made;
    }
    return made;
  }

  /** The application's opaque bytes. */
  public Payload payload() {
    return payload;
  }

  /** The encoded text, if the body was created from bytes. */
  public Optional<Payload> utf8() {
    return Optional.ofNullable(utf8);
  }

  /** The content's length in UTF-8, without encoding it. */
  public int contentBytes() {
    return utf8 == null ? utf8Length(content()) : utf8.size();
  }

  /** Content and payload together, in bytes. */
  public int bytes() {
    return contentBytes() + payload.size();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Body that
        && content().equals(that.content())
        && payload.equals(that.payload);
  }

  @Override
  public int hashCode() {
    return 31 * content().hashCode() + payload.hashCode();
  }

  @Override
  public String toString() {
    return "Body[content=%s, payload=%s]".formatted(content(), payload);
  }

  /**
   * Computes a text's UTF-8 length without encoding it. An unpaired surrogate counts as one byte.
   */
  public static int utf8Length(String text) {
    long bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        bytes++;
      } else if (c < 0x800) {
        bytes += 2;
      } else if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        bytes += 4;
        i++;
      } else {
        bytes += Character.isSurrogate(c) ? 1 : 3;
      }
    }
    return Math.toIntExact(bytes);
  }
}

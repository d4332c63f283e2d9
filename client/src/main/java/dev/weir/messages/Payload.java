package dev.weir.messages;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;

/** Immutable bytes, such as a message's attachments, encoded text or a client's credentials. */
public final class Payload {

  /** The empty payload. */
  public static final Payload EMPTY = new Payload(new byte[0]);

  private final byte[] bytes;

  private Payload(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Copies {@code bytes}. */
  public static Payload of(byte... bytes) {
    return bytes.length == 0 ? EMPTY : new Payload(bytes.clone());
  }

  /** Copies the buffer's remaining bytes and advances its position. */
  public static Payload of(ByteBuffer buffer) {
    if (!buffer.hasRemaining()) {
      return EMPTY;
    }
    byte[] copy = new byte[buffer.remaining()];
    buffer.get(copy);
    return new Payload(copy);
  }

  public int size() {
    return bytes.length;
  }

  /** A read-only view, positioned at the start. */
  public ByteBuffer view() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /** Copies the bytes to the target and advances its position. */
  public void writeTo(ByteBuffer target) {
    target.put(bytes);
  }

  /** Decodes the bytes, replacing malformed input. */
  String text(Charset encoding) {
    return new String(bytes, encoding);
  }

  /** Returns a copy of the bytes. */
  public byte[] toBytes() {
    return bytes.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Payload that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "Payload[" + bytes.length + " bytes]";
  }
}

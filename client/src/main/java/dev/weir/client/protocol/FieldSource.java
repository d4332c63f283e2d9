package dev.weir.client.protocol;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Reads an untrusted frame's fields in order. Checks every length and count against the remaining
 * bytes before allocating.
 */
final class FieldSource {

  private final ByteBuffer frame;
  private OptionalLong requestId = OptionalLong.empty();

  /** Reads the buffer's remaining bytes without changing its position. */
  FieldSource(ByteBuffer frame) {
    this.frame = frame.slice();
  }

  int remaining() {
    return frame.remaining();
  }

  /** Reads the request id, which all later errors carry. */
  void readRequestId() {
    requestId = OptionalLong.of(i64());
  }

  long requestId() {
    return requestId.orElseThrow();
  }

  int u8() {
    require(1);
    return frame.get() & 0xFF;
  }

  int u16() {
    require(2);
    return frame.getShort() & 0xFFFF;
  }

  long u32() {
    require(4);
    return frame.getInt() & 0xFFFF_FFFFL;
  }

  long i64() {
    require(8);
    return frame.getLong();
  }

  boolean flag() {
    int value = u8();
    if (value > 1) {
      throw malformed("a flag is %d, neither 0 nor 1".formatted(value));
    }
    return value == 1;
  }

  /** Reads a u32, and rejects values that do not fit an int. */
  int count32() {
    long value = u32();
    if (value > Integer.MAX_VALUE) {
      throw refused(ErrorCode.INVALID_ARGUMENT, "the number %d is too large".formatted(value));
    }
    return (int) value;
  }

  String text() {
    return Utf8.decode(read(length())).orElseThrow(() -> malformed("a text is not UTF-8"));
  }

  /** Reads and validates a text without decoding it. */
  Payload utf8() {
    int length = length();
    if (!Utf8.isUtf8(frame, length)) {
      throw malformed("a text is not UTF-8");
    }
    return bytes(length);
  }

  Payload bytes() {
    return bytes(length());
  }

  private Payload bytes(int length) {
    if (length == 0) {
      return Payload.EMPTY;
    }
    // A slice would be as large as the payload of a short message.
    int end = frame.limit();
    Payload payload = Payload.of(frame.limit(frame.position() + length));
    frame.limit(end);
    return payload;
  }

  /**
   * Reads a u32 count and that many items.
   *
   * @param max the maximum count
   * @param itemBytes the minimum size of an item
   */
  <T> List<T> list(int max, int itemBytes, Function<FieldSource, T> item) {
    long count = u32();
    if (count * itemBytes > remaining()) {
      throw malformed("%d items announced, %d bytes left".formatted(count, remaining()));
    }
    if (count > max) {
      throw refused(ErrorCode.INVALID_ARGUMENT, "%d items, at most %d".formatted(count, max));
    }
    List<T> items = new ArrayList<>((int) count);
    for (int i = 0; i < count; i++) {
      items.add(item.apply(this));
    }
    return items;
  }

  void skip(int bytes) {
    require(bytes);
    frame.position(frame.position() + bytes);
  }

  /** Checks that no bytes remain. */
  void end() {
    if (frame.hasRemaining()) {
      throw malformed("%d bytes follow the last field".formatted(remaining()));
    }
  }

  CodecException malformed(String message) {
    return fatal(ErrorCode.MALFORMED_FRAME, message);
  }

  /** An error that closes the connection. */
  CodecException fatal(ErrorCode code, String message) {
    return new CodecException(code, message, requestId, true);
  }

  /** An error that fails only this request. */
  CodecException refused(ErrorCode code, String message) {
    return new CodecException(code, message, requestId, requestId.isEmpty());
  }

  private int length() {
    long length = u32();
    if (length > remaining()) {
      throw malformed("a field of %d bytes, %d left".formatted(length, remaining()));
    }
    return (int) length;
  }

  private byte[] read(int length) {
    byte[] bytes = new byte[length];
    frame.get(bytes);
    return bytes;
  }

  private void require(int bytes) {
    if (frame.remaining() < bytes) {
      throw malformed("the frame ends within a field");
    }
  }
}

package dev.weir.client.protocol;

import dev.weir.messages.Answer;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Encodes and decodes the frames of Weir's own protocol, for clients and nodes. {@code
 * docs/chat/protocol.md} describes the format.
 *
 * <p>All methods are pure, thread-safe and non-blocking. They use big-endian order regardless of
 * the buffer's setting. Input is untrusted: decoding throws only {@link CodecException}, and
 * allocates at most a small multiple of the input size.
 */
public final class Codec {

  /** The protocol version. */
  public static final int VERSION = 1;

  /** The maximum frame size in bytes, excluding the length prefix. */
  public static final int MAX_FRAME = 1 << 20;

  /** The maximum size of HELLO, which bounds what an unauthenticated client can send. */
  public static final int MAX_HELLO = 4 << 10;

  /** The size of the length prefix. */
  public static final int LENGTH_BYTES = 4;

  /** Includes the length prefix and excludes extensions. */
  static final int RESPONSE_HEADER_BYTES = LENGTH_BYTES + 1 + 1 + 8 + 8 + 2;

  private static final int LEFT_AT = LENGTH_BYTES + 1 + 1 + 8;
  private static final int FLAGS_AT = LEFT_AT + 4;

  /** Includes the length prefix and excludes extensions. */
  static final int REQUEST_HEADER_BYTES = FLAGS_AT + 1 + 2;

  /** Lower type numbers are requests. */
  static final int FIRST_REPLY_TYPE = 128;

  private static final long MAX_U32 = 0xFFFF_FFFFL;

  private Codec() {}

  /**
   * Validates a length prefix. Call it before allocating for the frame.
   *
   * @param length the first four bytes, as a signed number
   * @param max {@link #MAX_HELLO} before the handshake, otherwise {@link #MAX_FRAME}
   * @throws CodecException FRAME_TOO_LARGE; the connection must be closed
   */
  public static void requireLength(int length, int max) {
    if (length < 0 || length > max) {
      throw new CodecException(
          ErrorCode.FRAME_TOO_LARGE,
          "a frame of %d bytes, at most %d".formatted(Integer.toUnsignedLong(length), max),
          OptionalLong.empty(),
          true);
    }
  }

  /**
   * Returns the encoded size in bytes, including the length prefix.
   *
   * @throws CodecException FRAME_TOO_LARGE, or INVALID_ARGUMENT if a value cannot be encoded; the
   *     connection stays usable
   */
  public static int sizeOf(RequestFrame frame) {
    CountingSink size = new CountingSink();
    Object body = bodyOf(frame.query());
    write(RequestLayouts.TABLE.of(body), body, size, frame.id());
    int header = REQUEST_HEADER_BYTES + RequestExtensions.sizeOf(frame.query());
    return bounded(size.size() + header, limitOf(frame.query()), frame.id());
  }

  /**
   * Returns the encoded size in bytes, including the length prefix.
   *
   * @throws CodecException FRAME_TOO_LARGE, or INVALID_ARGUMENT if a value cannot be encoded; the
   *     connection stays usable
   */
  public static int sizeOf(ResponseFrame frame) {
    return headerSizeOf(frame) + bodySizeOf(frame.reply());
  }

  /** Returns the size of a response's header in bytes, including the length prefix. */
  public static int headerSizeOf(ResponseFrame frame) {
    return RESPONSE_HEADER_BYTES + ResponseExtensions.sizeOf(frame);
  }

  /**
   * Returns the size of a reply's body in bytes.
   *
   * @throws CodecException FRAME_TOO_LARGE if body and header exceed a frame, or INVALID_ARGUMENT
   *     if a value cannot be encoded; the connection stays usable
   */
  public static int bodySizeOf(Reply reply) {
    CountingSink size = new CountingSink();
    Object body = bodyOf(reply);
    write(ReplyLayouts.TABLE.of(body), body, size, 0);
    int header = RESPONSE_HEADER_BYTES + ResponseExtensions.MAX_BYTES;
    return bounded(header + size.size(), MAX_FRAME, 0) - header;
  }

  /**
   * Writes a frame with its length prefix. The target's position advances only on success.
   *
   * @param target needs {@link #sizeOf(RequestFrame)} bytes remaining, or a {@link
   *     java.nio.BufferOverflowException} is thrown
   * @throws CodecException INVALID_ARGUMENT if a value cannot be encoded; the connection stays
   *     usable
   */
  public static void encode(RequestFrame frame, ByteBuffer target) {
    Object body = bodyOf(frame.query());
    BodyLayout<?> layout = RequestLayouts.TABLE.of(body);
    ByteBuffer out = target.duplicate();
    BufferSink sink = new BufferSink(out);
    sink.u32(0);
    sink.u8(VERSION);
    sink.u8(layout.type());
    sink.i64(frame.id());
    sink.u32(millis(frame.left()));
    sink.u8(RequestFlags.of(frame.query()));
    RequestExtensions.write(sink, frame.query());
    write(layout, body, sink, frame.id());
    int size = out.position() - target.position();
    bounded(size, limitOf(frame.query()), frame.id());
    out.putInt(target.position(), size - LENGTH_BYTES);
    target.position(out.position());
  }

  /**
   * Writes a frame with its length prefix. The target's position advances only on success.
   *
   * @param target needs {@link #sizeOf(ResponseFrame)} bytes remaining, or a {@link
   *     java.nio.BufferOverflowException} is thrown
   * @throws CodecException INVALID_ARGUMENT if a value cannot be encoded; the connection stays
   *     usable
   */
  public static void encode(ResponseFrame frame, ByteBuffer target) {
    ByteBuffer out = target.duplicate();
    out.position(out.position() + Math.min(headerSizeOf(frame), out.remaining()));
    int start = out.position();
    encodeBody(frame.reply(), out);
    int bodySize = out.position() - start;
    encodeHeader(frame, bodySize, target);
    target.position(out.position());
  }

  /**
   * Updates the two fields of an encoded request that differ between attempts, so a retry needs no
   * new encoding.
   *
   * @param frame positioned at the length prefix; the position does not change
   * @param left see {@link RequestFrame#left()}
   * @param forwarded see {@link Query.Ask#forwarded()}; applies only to that query type
   */
  public static void restamp(ByteBuffer frame, Duration left, boolean forwarded) {
    ByteBuffer out = frame.duplicate();
    int flagsAt = frame.position() + FLAGS_AT;
    out.putInt(frame.position() + LEFT_AT, (int) millis(left));
    out.put(flagsAt, (byte) RequestFlags.withForwarded(out.get(flagsAt), forwarded));
  }

  /**
   * Writes only a reply's body, which all of its receivers can share.
   *
   * @param target needs {@link #bodySizeOf} bytes remaining; its position advances
   * @throws CodecException INVALID_ARGUMENT if a value cannot be encoded; the connection stays
   *     usable
   */
  public static void encodeBody(Reply reply, ByteBuffer target) {
    Object body = bodyOf(reply);
    ByteBuffer out = target.duplicate();
    write(ReplyLayouts.TABLE.of(body), body, new BufferSink(out), 0);
    target.position(out.position());
  }

  /**
   * Writes only a response's length prefix and header, which differ per receiver.
   *
   * @param frame the response that the body belongs to
   * @param bodySize the size of the following body in bytes
   * @param target needs {@link #headerSizeOf} bytes remaining; its position advances
   */
  public static void encodeHeader(ResponseFrame frame, int bodySize, ByteBuffer target) {
    int size = bounded((long) headerSizeOf(frame) + bodySize, MAX_FRAME, frame.id());
    ByteBuffer out = target.duplicate();
    BufferSink sink = new BufferSink(out);
    sink.u32(size - LENGTH_BYTES);
    sink.u8(VERSION);
    sink.u8(ReplyLayouts.TABLE.of(bodyOf(frame.reply())).type());
    sink.i64(frame.id());
    sink.i64(frame.clockMicros());
    ResponseExtensions.write(sink, frame);
    target.position(out.position());
  }

  /**
   * Decodes a client's frame.
   *
   * @param frame exactly the bytes after the length prefix; neither modified nor retained
   * @throws CodecException if the frame is malformed or the request is invalid
   */
  public static RequestFrame decodeRequest(ByteBuffer frame) {
    requireLength(frame.remaining(), MAX_FRAME);
    FieldSource source = new FieldSource(frame);
    int type = readPreamble(source);
    if (type >= FIRST_REPLY_TYPE) {
      throw source.malformed("type %d is a reply, expected a request".formatted(type));
    }
    if (type == RequestLayouts.HELLO) {
      requireLength(frame.remaining(), MAX_HELLO);
    }
    Duration left = Duration.ofMillis(source.u32());
    int flags = source.u8();
    RequestExtensions extensions = readExtensions(source);
    BodyLayout<?> layout = RequestLayouts.TABLE.of(type).orElseThrow(() -> unknown(source, type));
    try {
      Object body = layout.reader().apply(source);
      source.end();
      Query query = RequestFlags.queryOf(body, flags, extensions, source);
      return new RequestFrame(source.requestId(), left, query);
    } catch (CodecException e) {
      throw e;
    } catch (WeirException e) {
      throw source.refused(e.code(), e.getMessage());
    } catch (IllegalArgumentException e) {
      throw source.refused(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Decodes a node's frame.
   *
   * @param frame exactly the bytes after the length prefix; neither modified nor retained
   * @throws CodecException if the frame is malformed or its type is unknown
   */
  public static ResponseFrame decodeResponse(ByteBuffer frame) {
    requireLength(frame.remaining(), MAX_FRAME);
    FieldSource source = new FieldSource(frame);
    int type = readPreamble(source);
    if (type < FIRST_REPLY_TYPE) {
      throw source.malformed("type %d is a request, expected a reply".formatted(type));
    }
    long clockMicros = source.i64();
    ResponseExtensions extensions;
    try {
      extensions = ResponseExtensions.read(source);
    } catch (CodecException e) {
      throw e;
    } catch (WeirException | IllegalArgumentException e) {
      throw source.malformed(String.valueOf(e.getMessage()));
    }
    BodyLayout<?> layout = ReplyLayouts.TABLE.of(type).orElseThrow(() -> unknown(source, type));
    try {
      Object body = layout.reader().apply(source);
      source.end();
      Reply reply =
          body instanceof Answer answer
              ? new Reply.Answered(answer, extensions.receipt())
              : (Reply) body;
      return new ResponseFrame(
          source.requestId(), clockMicros, extensions.spread(), extensions.away(), reply);
    } catch (WeirException | IllegalArgumentException e) {
      // A node that sends invalid values cannot be trusted, so the connection closes.
      throw source.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static RequestExtensions readExtensions(FieldSource source) {
    try {
      return RequestExtensions.read(source);
    } catch (CodecException e) {
      throw e;
    } catch (WeirException e) {
      throw source.refused(e.code(), e.getMessage());
    }
  }

  /** Reads the fields that all protocol versions share, and returns the type. */
  private static int readPreamble(FieldSource source) {
    int version = source.u8();
    int type = source.u8();
    source.readRequestId();
    if (version != VERSION) {
      throw source.fatal(
          ErrorCode.UNSUPPORTED_VERSION,
          "a frame of version %d, this end speaks %d".formatted(version, VERSION));
    }
    return type;
  }

  private static void write(BodyLayout<?> layout, Object body, FieldSink sink, long id) {
    try {
      layout.write(sink, body);
    } catch (WeirException e) {
      throw new CodecException(e.code(), e.getMessage(), OptionalLong.of(id), false);
    }
  }

  static int bounded(long size, int max, long id) {
    long length = size - LENGTH_BYTES;
    if (length > max) {
      throw new CodecException(
          ErrorCode.FRAME_TOO_LARGE,
          "a frame of %d bytes, at most %d".formatted(length, max),
          OptionalLong.of(id),
          false);
    }
    return (int) size;
  }

  private static long millis(Duration left) {
    return Math.max(0, Math.min(left.toMillis(), MAX_U32));
  }

  static int limitOf(Query query) {
    return query instanceof Query.Hello ? MAX_HELLO : MAX_FRAME;
  }

  private static Object bodyOf(Query query) {
    if (query instanceof Query.LeaseForNode lease) {
      return new Query.LeaseWorker(lease.holder(), lease.kept());
    }
    if (query.untraced() instanceof Query.Ask ask) {
      return ask.request();
    }
    return query instanceof Query.AboutWorker lease ? lease.whole() : query;
  }

  private static Object bodyOf(Reply reply) {
    return reply instanceof Reply.Answered answered ? answered.answer() : reply;
  }

  private static CodecException unknown(FieldSource source, int type) {
    return source.refused(
        ErrorCode.UNKNOWN_OPERATION, "type %d is not known to this version".formatted(type));
  }
}

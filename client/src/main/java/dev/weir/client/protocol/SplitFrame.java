package dev.weir.client.protocol;

import dev.weir.messages.Answer;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Message;
import dev.weir.messages.Page;
import dev.weir.messages.WeirException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * Encodes a response in two parts: a head per receiver, and message bytes that all receivers share.
 * A node can thus encode messages once and send any run of them to many clients.
 *
 * <p>Head and messages together equal the output of {@link Codec#encode(ResponseFrame,
 * ByteBuffer)}. All methods are pure, thread-safe and non-blocking.
 */
public final class SplitFrame {

  /** The offset of the 8-byte request id in a head. */
  public static final int ID_AT = Codec.LENGTH_BYTES + 1 + 1;

  private SplitFrame() {}

  /** Returns a message's encoded size in bytes. */
  public static int sizeOf(Message message) {
    int editedAt = message.editedAt().isPresent() ? Long.BYTES : 0;
    return Math.addExact(MessageFields.MIN_MESSAGE + editedAt, message.body().bytes());
  }

  /**
   * Writes the messages in order. The target's position advances only on success.
   *
   * @param target needs the sum of {@link #sizeOf} bytes remaining
   * @throws WeirException INVALID_ARGUMENT if a value cannot be encoded
   */
  public static void encode(List<Message> messages, ByteBuffer target) {
    ByteBuffer out = target.duplicate();
    BufferSink sink = new BufferSink(out);
    messages.forEach(message -> MessageFields.writeMessage(sink, message));
    target.position(out.position());
  }

  /**
   * Returns the head's size in bytes, including the length prefix.
   *
   * @param frame as for {@link #encodeHead}
   */
  public static int headSizeOf(ResponseFrame frame) {
    CountingSink size = new CountingSink();
    writeHead(size, answerOf(frame), 0);
    return Codec.headerSizeOf(frame) + (int) size.size();
  }

  /**
   * Writes the part of a frame that precedes its messages.
   *
   * @param frame a response with a {@link Page} or {@link Found}, whose messages are ignored
   * @param count the number of following messages; at most one for a {@link Found}
   * @param bytes their total size
   * @param target needs {@link #headSizeOf} bytes remaining; its position advances only on success
   * @throws CodecException FRAME_TOO_LARGE; the connection stays usable
   */
  public static void encodeHead(ResponseFrame frame, int count, int bytes, ByteBuffer target) {
    int headBytes = headSizeOf(frame) - Codec.headerSizeOf(frame);
    if (bytes > Codec.MAX_FRAME) {
      throw new CodecException(
          ErrorCode.FRAME_TOO_LARGE,
          "messages of %d bytes, at most %d".formatted(bytes, Codec.MAX_FRAME),
          OptionalLong.of(frame.id()),
          false);
    }
    ByteBuffer out = target.duplicate();
    Codec.encodeHeader(frame, headBytes + bytes, out);
    writeHead(new BufferSink(out), answerOf(frame), count);
    target.position(out.position());
  }

  private static void writeHead(FieldSink sink, Answer answer, int count) {
    if (answer instanceof Page page) {
      ReplyLayouts.pageHead(sink, page, count);
    } else {
      sink.flag(count > 0);
    }
  }

  private static Answer answerOf(ResponseFrame frame) {
    if (frame.reply() instanceof Reply.Answered answered
        && (answered.answer() instanceof Page || answered.answer() instanceof Found)) {
      return answered.answer();
    }
    throw WeirException.invalid("%s has no messages to split off".formatted(frame.reply()));
  }
}

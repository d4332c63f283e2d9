package dev.weir.client.protocol;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Encodes and decodes the feature lists of HELLO and WELCOME, the frames with which client and node
 * open a connection. The lists travel in a header extension, which versions without features skip.
 *
 * <p>All methods are pure, thread-safe and non-blocking.
 */
public final class Handshake {

  /** The extension tag, in both directions. */
  private static final int FEATURES = 6;

  /** A header ends with the length of its extension block. */
  private static final int BLOCK_LENGTH_BYTES = 2;

  private Handshake() {}

  /**
   * Encodes a client's frame.
   *
   * @param features listed in HELLO if the credentials leave space; must be empty for other frames
   * @return the frame with its length prefix, from position to limit
   * @throws CodecException as {@link Codec#encode(RequestFrame, ByteBuffer)}
   */
  public static ByteBuffer encode(RequestFrame frame, Set<Feature> features) {
    ByteBuffer plain = ByteBuffer.allocate(Codec.sizeOf(frame));
    Codec.encode(frame, plain);
    ByteBuffer bytes = extended(plain.flip(), Codec.REQUEST_HEADER_BYTES, features);
    boolean fits = bytes.limit() - Codec.LENGTH_BYTES <= Codec.limitOf(frame.query());
    return fits ? bytes : plain;
  }

  /**
   * Encodes a node's frame.
   *
   * @param features listed in WELCOME; must be empty for other frames
   * @return the frame with its length prefix, from position to limit
   * @throws CodecException as {@link Codec#encode(ResponseFrame, ByteBuffer)}
   */
  public static ByteBuffer encode(ResponseFrame frame, Set<Feature> features) {
    ByteBuffer plain = ByteBuffer.allocate(Codec.sizeOf(frame));
    Codec.encode(frame, plain);
    return extended(plain.flip(), Codec.RESPONSE_HEADER_BYTES, features);
  }

  /**
   * Returns the features that a frame lists, omitting unknown ones.
   *
   * @param frame a HELLO or WELCOME that {@link Codec} accepts, without its length prefix; not
   *     modified
   * @throws CodecException MALFORMED_FRAME if the header is invalid
   */
  public static Set<Feature> featuresOf(ByteBuffer frame) {
    BitSet numbers = new BitSet();
    HeaderExtensions.read(
        extensionsOf(frame),
        (tag, length, source) -> {
          if (tag != FEATURES) {
            // The codec validates the other extensions.
            source.skip(length);
            return true;
          }
          for (int i = 0; i < length; i++) {
            numbers.set(source.u8());
          }
          return true;
        });
    return Feature.ALL.stream()
        .filter(feature -> numbers.get(feature.number()))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static FieldSource extensionsOf(ByteBuffer frame) {
    FieldSource preamble = new FieldSource(frame);
    preamble.skip(1);
    boolean isReply = preamble.u8() >= Codec.FIRST_REPLY_TYPE;
    int headerBytes = isReply ? Codec.RESPONSE_HEADER_BYTES : Codec.REQUEST_HEADER_BYTES;
    FieldSource source = new FieldSource(frame);
    source.skip(headerBytes - BLOCK_LENGTH_BYTES - Codec.LENGTH_BYTES);
    return source;
  }

  /** Appends the feature entry to the frame's extension block. */
  private static ByteBuffer extended(ByteBuffer frame, int headerBytes, Set<Feature> features) {
    if (features.isEmpty()) {
      return frame;
    }
    int lengthAt = headerBytes - BLOCK_LENGTH_BYTES;
    int blockBytes = frame.getShort(lengthAt);
    int blockEnd = headerBytes + blockBytes;
    int entryBytes = HeaderExtensions.ENTRY_BYTES + features.size();
    ByteBuffer longer = ByteBuffer.allocate(frame.limit() + entryBytes);
    longer.put(frame.slice(0, blockEnd));
    longer.put((byte) FEATURES).putShort((short) features.size());
    features.stream()
        .mapToInt(Feature::number)
        .sorted()
        .forEach(number -> longer.put((byte) number));
    longer.put(frame.slice(blockEnd, frame.limit() - blockEnd)).flip();
    longer.putShort(lengthAt, (short) (blockBytes + entryBytes));
    return longer.putInt(0, longer.limit() - Codec.LENGTH_BYTES);
  }
}

package dev.weir.client.protocol;

import java.nio.ByteBuffer;
import java.util.Set;

/**
 * A frame with its feature list.
 *
 * @param frame a {@link RequestFrame} or a {@link ResponseFrame}
 * @param features empty except in HELLO and WELCOME
 */
record FrameWithFeatures(Object frame, Set<Feature> features) {

  /** Reads a frame with its length. */
  static FrameWithFeatures decoded(ByteBuffer bytes) {
    ByteBuffer content = bytes.slice(Codec.LENGTH_BYTES, bytes.limit() - Codec.LENGTH_BYTES);
    boolean isReply = content.get(1) < 0;
    Object frame = isReply ? Codec.decodeResponse(content) : Codec.decodeRequest(content);
    return new FrameWithFeatures(frame, Handshake.featuresOf(content));
  }

  /** The frame with its length. */
  ByteBuffer encoded() {
    return frame instanceof RequestFrame request
        ? Handshake.encode(request, features)
        : Handshake.encode((ResponseFrame) frame, features);
  }
}

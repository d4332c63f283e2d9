package dev.weir.client.protocol;

import dev.weir.messages.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decodes one connection's responses, and expands those that answer several requests. A node sends
 * the answer to coalesced reads once, followed by a DITTO frame with the other requests' ids. Not
 * thread-safe.
 */
public final class Replies {

  /** The last frame that was not a DITTO. */
  private Optional<ResponseFrame> latest = Optional.empty();

  private Set<Feature> features = Set.of();

  /** Creates a decoder for a new connection. */
  public Replies() {}

  /**
   * Decodes a frame without its length prefix.
   *
   * @throws CodecException as {@link Codec#decodeResponse(ByteBuffer)}
   */
  public ResponseFrame read(ByteBuffer bytes) {
    ResponseFrame frame = Codec.decodeResponse(bytes);
    if (!(frame.reply() instanceof Reply.Ditto)) {
      latest = Optional.of(frame);
    }
    if (frame.reply() instanceof Reply.Welcome) {
      features = Handshake.featuresOf(bytes);
    }
    return frame;
  }

  /** The features that the node listed in WELCOME; empty before that. */
  public Set<Feature> features() {
    return features;
  }

  /**
   * Expands a DITTO frame into one response per request.
   *
   * @param answered the id of the request whose answer is repeated
   * @throws CodecException MALFORMED_FRAME if that was not the last answer
   */
  public List<ResponseFrame> repeated(long answered, Reply.Ditto ditto) {
    ResponseFrame answer =
        latest
            .filter(frame -> frame.id() == answered && frame.reply() instanceof Reply.Answered)
            .orElseThrow(() ->
                new CodecException(
                    ErrorCode.MALFORMED_FRAME,
                    "DITTO does not refer to the previous answer",
                    OptionalLong.of(answered),
                    true));
    return ditto.ids().stream().map(answer::to).toList();
  }
}

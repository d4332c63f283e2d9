package dev.weir.client.protocol;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.util.OptionalLong;

/**
 * A frame could not be encoded or decoded by the {@link Codec}. Identifies the request, if
 * possible, and says whether the connection is still usable.
 */
public final class CodecException extends WeirException {

  private final boolean requestRead;
  private final long requestId;
  private final boolean closesConnection;

  CodecException(ErrorCode code, String message, OptionalLong requestId, boolean closesConnection) {
    super(code, message);
    this.requestRead = requestId.isPresent();
    this.requestId = requestId.orElse(0);
    this.closesConnection = closesConnection;
  }

  /** The affected request's id; empty if decoding failed before the id. */
  public OptionalLong requestId() {
    return requestRead ? OptionalLong.of(requestId) : OptionalLong.empty();
  }

  /**
   * Whether the connection must be closed. If false, framing and id are intact and only this
   * request fails.
   */
  public boolean closesConnection() {
    return closesConnection;
  }
}

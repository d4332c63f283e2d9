package dev.weir.client.protocol;

import dev.weir.messages.WeirException;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One frame from a node.
 *
 * @param id the request's id; 0 for frames about the connection itself
 * @param clockMicros the node's hybrid clock, in microseconds since 1970
 * @param spread advice to spread the channel's reads over several nodes, if it is hot
 * @param away the percentage of channels that multi-region clients should send to other regions, 1
 *     to {@value #MAX_AWAY}
 */
public record ResponseFrame(
    long id, long clockMicros, Optional<Spread> spread, OptionalInt away, Reply reply) {

  /** All channels, in percent. */
  public static final int MAX_AWAY = 100;

  public ResponseFrame {
    if (away.isPresent() && (away.getAsInt() < 1 || away.getAsInt() > MAX_AWAY)) {
      throw WeirException.invalid(
          "evacuated percentage is %d %%: use 1 to %d, or omit it"
              .formatted(away.getAsInt(), MAX_AWAY));
    }
  }

  /** Returns a copy with another request id. */
  public ResponseFrame to(long other) {
    return new ResponseFrame(other, clockMicros, spread, away, reply);
  }

  /** Creates a frame without routing advice. */
  public ResponseFrame(long id, long clockMicros, Reply reply) {
    this(id, clockMicros, Optional.empty(), OptionalInt.empty(), reply);
  }
}

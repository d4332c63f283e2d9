package dev.weir.chaos.history;

import dev.weir.messages.Degraded;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Receipt;
import dev.weir.messages.Token;
import java.util.Optional;

/**
 * The recorded metadata of a response.
 *
 * @param region the region whose database answered, or {@value #NOBODY}
 * @param degraded what the answer declares that it may lack
 * @param failure the error code of a failed operation
 * @param atMicros when the node stored the write or started the read, in Unix microseconds by its
 *     clock; {@value #NEVER} if unknown, and for degraded reads
 */
public record Told(
    int region, Optional<Degraded> degraded, Optional<ErrorCode> failure, long atMicros) {

  public static final int NOBODY = -1;

  public static final long NEVER = 0;

  public static final Told NOTHING = new Told(NOBODY, Optional.empty(), Optional.empty());

  /** Creates metadata with an unknown time. */
  public Told(int region, Optional<Degraded> degraded, Optional<ErrorCode> failure) {
    this(region, degraded, failure, NEVER);
  }

  public static Told of(Receipt receipt) {
    boolean isDegradedRead =
        receipt.degraded().filter(how -> how.reason() == Degraded.Reason.OTHER_REGION).isPresent();
    return new Told(
        receipt.token().map(Token::region).orElse(NOBODY),
        receipt.degraded(),
        Optional.empty(),
        isDegradedRead ? NEVER : receipt.token().map(Token::sequence).orElse(NEVER));
  }

  public static Told failed(ErrorCode code) {
    return new Told(NOBODY, Optional.empty(), Optional.of(code));
  }
}

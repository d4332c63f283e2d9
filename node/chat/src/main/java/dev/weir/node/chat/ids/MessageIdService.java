package dev.weir.node.chat.ids;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.ids.MessageNamer;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongFunction;

/**
 * Generates message ids for clients that have leased no worker number to generate their own. Each
 * id sorts after everything the client has seen.
 *
 * <p>A client that has read a message with a future timestamp gets ids from a separate clock. The
 * ids of other clients thus stay close to wall time.
 */
public final class MessageIdService implements LongFunction<MessageId> {

  /** A client further ahead of wall time than this uses the separate clock. */
  private static final long NEAR_MICROS = 1_000_000;

  private static final long MICROS_PER_MILLI = 1_000;

  private final HybridClock clock;
  private final MessageNamer generator;
  private final HybridClock futureClock;
  private final MessageNamer futureGenerator;
  private final Duration drift;

  /**
   * Creates the service.
   *
   * @param clock used by the generator alone
   * @param generator must not have a lease yet
   * @param drift how far a client's clock may be ahead of this node's wall time
   */
  public MessageIdService(HybridClock clock, MessageNamer generator, Duration drift) {
    this.clock = clock;
    this.generator = generator;
    this.drift = drift;
    this.futureClock =
        new HybridClock(() -> Instant.ofEpochMilli(clock.wallMicros() / MICROS_PER_MILLI));
    this.futureGenerator = generator.split(futureClock);
  }

  /**
   * Generates an id that sorts after {@code seenMicros}.
   *
   * @throws WeirException {@code TIMESTAMP_IN_FUTURE}; {@code UNAVAILABLE} while the node has no
   *     worker lease
   */
  @Override
  public MessageId apply(long seenMicros) {
    long aheadMicros = seenMicros - clock.wallMicros();
    if (aheadMicros > drift.toNanos() / 1_000) {
      throw new WeirException(
          ErrorCode.TIMESTAMP_IN_FUTURE,
          "the client's clock is %d ms ahead of this node's, %d ms are allowed"
              .formatted(aheadMicros / 1_000, drift.toMillis()));
    }
    // A whole millisecond may come from an id that was read. A new id in the same millisecond could
    // sort before it.
    long after =
        seenMicros % MICROS_PER_MILLI == 0 ? seenMicros + MICROS_PER_MILLI - 1 : seenMicros;
    boolean near = aheadMicros <= NEAR_MICROS;
    (near ? clock : futureClock).observe(after);
    return (near ? generator : futureGenerator)
        .next()
        .orElseThrow(() ->
            new WeirException(
                ErrorCode.UNAVAILABLE,
                "this node has no worker number to generate ids with; try another node"));
  }
}

package dev.weir.client.ids;

import dev.weir.messages.WeirException;
import java.time.Duration;

/**
 * A granted lease of an eighth of a worker number, the part of a {@link MessageId} that keeps it
 * unique. Numbers are scarce, so a client gets 128 of a number's 1,024 ids per millisecond. Other
 * processes may hold the other eighths.
 *
 * @param eighth 0 to 7; the top three sequence bits of the holder's ids
 */
public record EighthGrant(WorkerLease lease, int eighth, Duration left) implements Grant {

  /** The eighths of one worker number. */
  public static final int PER_WORKER = 8;

  public EighthGrant {
    requireEighth(eighth);
  }

  /**
   * Checks the number of an eighth.
   *
   * @throws WeirException INVALID_ARGUMENT unless it is 0 to 7
   */
  public static void requireEighth(int eighth) {
    if (eighth < 0 || eighth >= PER_WORKER) {
      throw WeirException.invalid("eighth %d is not within 0..7".formatted(eighth));
    }
  }
}

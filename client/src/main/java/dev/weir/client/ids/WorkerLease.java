package dev.weir.client.ids;

import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;

/**
 * The exclusive right to generate message ids with one worker number for a period. An {@link
 * EighthGrant} limits it to an eighth of the sequence.
 *
 * @param region 0 to 7
 * @param worker 0 to 510
 * @param fromMicros the inclusive start, in microseconds since 1970
 * @param untilMicros the exclusive end, later than {@code fromMicros}
 */
public record WorkerLease(int region, int worker, long fromMicros, long untilMicros) {

  public WorkerLease {
    if (worker == MessageId.IMPORT_WORKER) {
      throw WeirException.invalid("worker %d is reserved for imports".formatted(worker));
    }
    if (region < 0
        || region > MessageId.MAX_REGION
        || worker < 0
        || worker > MessageId.MAX_WORKER
        || fromMicros < 0
        || untilMicros <= fromMicros) {
      throw WeirException.invalid(
          "invalid lease: worker %d, region %d, %d to %d µs"
              .formatted(worker, region, fromMicros, untilMicros));
    }
  }
}

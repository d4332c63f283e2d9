package dev.weir.messages;

import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

/**
 * Marks an answer with weaker guarantees than requested.
 *
 * @param region the number of the region whose writes may be missing, or that lacks this write; or
 *     {@value #SEVERAL_REGIONS}
 * @param beforeMicros for a read, writes acknowledged there before this time may be missing; the
 *     session requires no later ones. In microseconds since 1970 on that region's clock; 0 for a
 *     write
 */
public record Degraded(Reason reason, int region, long beforeMicros) {

  /** The value of {@code region} if more than one is affected. */
  public static final int SEVERAL_REGIONS = 255;

  /** Why the answer is degraded. */
  public enum Reason {
    /** The session depends on a region that did not respond in time. */
    OTHER_REGION(1),
    /** An EVERY_REGION write skipped a region that is declared lost. */
    LOST_REGION(2);

    private final int number;

    Reason(int number) {
      this.number = number;
    }

    /** The wire value. */
    public int number() {
      return number;
    }

    /** The reason with this number, if this version knows it. */
    public static Optional<Reason> of(int number) {
      return Arrays.stream(values()).filter(each -> each.number == number).findFirst();
    }
  }

  @Override
  public String toString() {
    String which = region == SEVERAL_REGIONS ? "several regions" : "region " + region;
    return switch (reason) {
      case OTHER_REGION ->
          "may miss writes of %s acknowledged before %s"
              .formatted(which, Instant.ofEpochMilli(beforeMicros / 1_000));
      case LOST_REGION -> "kept without %s, declared lost".formatted(which);
    };
  }
}

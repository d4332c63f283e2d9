package dev.weir.chaos.proxy;

import dev.weir.messages.WeirException;
import java.time.Duration;

/**
 * A fault applied to one direction of every connection. Removing a toxic that drops data resets the
 * affected connections, because TCP never leaves a gap in a stream.
 */
public sealed interface Toxic {

  /** Delays bytes by {@code latency} plus up to {@code jitter}, preserving order. */
  record Latency(Duration latency, Duration jitter) implements Toxic {
    public Latency {
      requireTime(latency);
      requireTime(jitter);
    }
  }

  /** Limits the bandwidth of each connection. */
  record Bandwidth(long bytesPerSecond) implements Toxic {
    public Bandwidth {
      requirePositive(bytesPerSecond);
    }
  }

  /** Delays the end of the stream. */
  record SlowClose(Duration delay) implements Toxic {
    public SlowClose {
      requireTime(delay);
    }
  }

  /** Drops all data and closes the connection after a delay. */
  record Timeout(Duration after) implements Toxic {
    public Timeout {
      requireTime(after);
    }
  }

  /** Resets the connection after a delay, counted from the start of the connection or the toxic. */
  record ResetPeer(Duration after) implements Toxic {
    public ResetPeer {
      requireTime(after);
    }
  }

  /** Bytes arrive in pieces of at most that size, with a pause after each. */
  record Slicer(int bytes, Duration pause) implements Toxic {
    public Slicer {
      requirePositive(bytes);
      requireTime(pause);
    }
  }

  /** Closes the connection once it has forwarded this many bytes in total. */
  record LimitData(long bytes) implements Toxic {
    public LimitData {
      requirePositive(bytes);
    }
  }

  /** One bit is flipped in this share of all bytes, 0 to 1. */
  record BitFlips(double share) implements Toxic {
    public BitFlips {
      requireShare(share);
    }
  }

  /** Drops all data and the end of the stream. The other direction keeps working. */
  record HalfOpen() implements Toxic {}

  /**
   * Drops this share (0 to 1) of chunks and resets the connection. Downstream, this loses the
   * response to an executed request.
   */
  record LostAnswer(double share) implements Toxic {
    public LostAnswer {
      requireShare(share);
    }
  }

  default boolean dropsData() {
    return this instanceof HalfOpen || this instanceof Timeout;
  }

  private static void requireTime(Duration time) {
    if (time.isNegative()) {
      throw WeirException.invalid("invalid toxic duration %s: use 0 s or more".formatted(time));
    }
  }

  private static void requirePositive(long number) {
    if (number < 1) {
      throw WeirException.invalid("invalid toxic size %d: use 1 byte or more".formatted(number));
    }
  }

  private static void requireShare(double share) {
    if (!(share >= 0 && share <= 1)) {
      throw WeirException.invalid("invalid toxic fraction %s: use 0 to 1".formatted(share));
    }
  }
}

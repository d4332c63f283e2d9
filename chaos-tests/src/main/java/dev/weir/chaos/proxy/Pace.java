package dev.weir.chaos.proxy;

import java.time.Duration;
import java.util.List;

/**
 * The size and timing of writes.
 *
 * @param pauseNanos pause after each piece
 * @param nanosPerByte delay added by a bandwidth limit
 */
record Pace(int pieceBytes, long pauseNanos, double nanosPerByte) {

  private static final double SECOND_NANOS = 1e9;

  /** Small pieces make low bandwidth a steady trickle instead of rare bursts. */
  private static final int PIECES_PER_SECOND = 50;

  static Pace of(List<Toxic> toxics) {
    Pace pace = new Pace(Integer.MAX_VALUE, 0, 0);
    for (Toxic toxic : toxics) {
      if (toxic instanceof Toxic.Slicer(int bytes, Duration pause)) {
        pace = new Pace(Math.min(pace.pieceBytes, bytes), pause.toNanos(), pace.nanosPerByte);
      } else if (toxic instanceof Toxic.Bandwidth(long bytesPerSecond)) {
        int piece = Math.clamp(bytesPerSecond / PIECES_PER_SECOND, 1, pace.pieceBytes);
        pace = new Pace(piece, pace.pauseNanos, SECOND_NANOS / bytesPerSecond);
      }
    }
    return pace;
  }

  /** How long a piece takes. */
  long nanos(int length) {
    return pauseNanos + (long) (length * nanosPerByte);
  }
}

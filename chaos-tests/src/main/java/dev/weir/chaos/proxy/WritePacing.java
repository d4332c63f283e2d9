package dev.weir.chaos.proxy;

import java.time.Duration;
import java.util.List;

/**
 * The size and timing of writes.
 *
 * @param pauseNanos pause after each piece
 * @param nanosPerByte delay added by a bandwidth limit
 */
record WritePacing(int pieceBytes, long pauseNanos, double nanosPerByte) {

  private static final double SECOND_NANOS = 1e9;

  /** Small pieces make low bandwidth a steady trickle instead of rare bursts. */
  private static final int PIECES_PER_SECOND = 50;

  static WritePacing of(List<Toxic> toxics) {
    WritePacing writePacing = new WritePacing(Integer.MAX_VALUE, 0, 0);
    for (Toxic toxic : toxics) {
      if (toxic instanceof Toxic.Slicer(int bytes, Duration pause)) {
        writePacing =
            new WritePacing(
                Math.min(writePacing.pieceBytes, bytes), pause.toNanos(), writePacing.nanosPerByte);
      } else if (toxic instanceof Toxic.Bandwidth(long bytesPerSecond)) {
        int piece = Math.clamp(bytesPerSecond / PIECES_PER_SECOND, 1, writePacing.pieceBytes);
        writePacing = new WritePacing(piece, writePacing.pauseNanos, SECOND_NANOS / bytesPerSecond);
      }
    }
    return writePacing;
  }

  /** How long a piece takes. */
  long nanos(int length) {
    return pauseNanos + (long) (length * nanosPerByte);
  }
}

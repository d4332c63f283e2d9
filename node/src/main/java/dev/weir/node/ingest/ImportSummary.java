package dev.weir.node.ingest;

import java.time.Duration;

/**
 * What an import did, counted over the whole source, with what was done before an interruption.
 *
 * @param messages lines accepted: their messages are stored, now or from before, or were deleted
 * @param added messages that were not stored before
 * @param deleted messages that were deleted before, and stay so
 * @param channels channels seen
 * @param rejected lines rejected
 * @param resumedAtLine the lines done by earlier imports; 0 if this one began at the start
 * @param messagesNow messages of this run alone, for its speed
 * @param elapsed the time of this run alone
 * @param end how far it came
 * @param remarks what was assumed, and what was left out
 */
public record ImportSummary(
    long messages,
    long added,
    long deleted,
    long channels,
    long rejected,
    long resumedAtLine,
    long messagesNow,
    Duration elapsed,
    End end,
    Remarks remarks) {

  /**
   * Where the import ended.
   *
   * @param line a line of the file up to which everything is done
   * @param stopped whether it was asked to stop, so there may be more lines
   */
  public record End(long line, boolean stopped) {}

  /** Messages per second of this run. */
  public double perSecond() {
    long nanos = elapsed.toNanos();
    return nanos == 0 ? 0 : messagesNow * 1e9 / nanos;
  }
}

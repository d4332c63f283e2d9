package dev.weir.chaos.history;

/**
 * One recorded operation of a session.
 *
 * @param session the session's number
 * @param channel the channel's number in the history, or {@link #EVERY_CHANNEL}
 */
public record Operation(
    int session, int channel, Action action, Outcome outcome, Span span, Terms terms, Told told) {

  /** The channel of a session hand-over. */
  public static final int EVERY_CHANNEL = -1;

  /** Creates an operation with default options and no response metadata. */
  public Operation(int session, int channel, Action action, Outcome outcome, Span span) {
    this(session, channel, action, outcome, span, Terms.DEFAULT, Told.NOTHING);
  }

  public boolean isOk() {
    return outcome == Outcome.OK;
  }

  public boolean isDegraded() {
    return told.degraded().isPresent();
  }
}

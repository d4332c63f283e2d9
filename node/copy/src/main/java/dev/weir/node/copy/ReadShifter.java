package dev.weir.node.copy;

import dev.weir.node.copy.state.CopyRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sets the percentage of the reads that this node's endpoint sends to a copy's target database.
 * That is the operator's percentage, or 0 while the target is unverified or lags. The shifter never
 * waits for a database, so it also shifts the reads back while the poll of the copy's state hangs.
 * Thread-safe.
 */
final class ReadShifter {

  /**
   * A node whose last poll is older reads only the source. It may have missed a report of lost
   * writes (a gap), or the operator's command to shift the reads back.
   */
  static final Duration MAX_POLL_AGE = Duration.ofSeconds(5);

  /** The percentage of reads that go to the target, and why it is below the operator's. */
  record Share(int percent, Optional<String> held) {}

  private final RunParts run;
  private final SilenceDetector silence = new SilenceDetector(MAX_POLL_AGE);
  private Optional<String> silentNode = Optional.empty();
  private Roster roster = new Roster(List.of());
  private long recordedGaps;
  private boolean closed;

  ReadShifter(RunParts run) {
    this.run = run;
  }

  /** Takes a poll's findings. The lease's record includes this many of the node's own gaps. */
  synchronized void onPoll(Roster latest, long gaps) {
    roster = latest;
    recordedGaps = gaps;
    // A dead node's queued writes are lost long before its gap is recorded.
    silentNode =
        silence.silent(latest.open(), run.host().nanos()).stream()
            .findFirst()
            .map(node -> node.node() + " sends no heartbeat");
  }

  synchronized Share apply() {
    // The mirror may already belong to the next copy.
    if (closed) {
      return new Share(0, Optional.empty());
    }
    CopyRecord record = run.lease().record();
    int wanted = record.readPercent();
    Optional<String> held = wanted == 0 ? Optional.empty() : whyHeld(record);
    int percent = held.isPresent() ? 0 : wanted;
    shiftReads(percent);
    return new Share(percent, held);
  }

  private void shiftReads(int percent) {
    run.host().mirror().shiftReads(percent);
    run.metrics().shiftedPercent = percent;
  }

  private Optional<String> whyHeld(CopyRecord record) {
    if (!run.lease().isYoungerThan(MAX_POLL_AGE)) {
      return Optional.of(run.host().node() + " cannot read the copy's state");
    }
    MissedKeys.Gaps gaps = run.missed().gaps();
    if (gaps.count() != recordedGaps) {
      return Optional.of(gaps.reason());
    }
    return roster
        .whyReadsStay(record, run.host().millis())
        .or(() -> silentNode)
        .or(run.copiers()::problem);
  }

  /** Shifts the reads back for good. */
  synchronized void close() {
    closed = true;
    shiftReads(0);
  }
}

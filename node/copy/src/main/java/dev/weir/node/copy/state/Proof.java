package dev.weir.node.copy.state;

import dev.weir.node.copy.state.Pass.Stage;
import java.time.Duration;
import java.util.Optional;

/**
 * What is known about the equality of the two databases. A copy is proven when each range was found
 * equal in a round that began after the last gap in that range. A gap records that the target may
 * lack unknown writes.
 *
 * <p>Each transition may be repeated, or come late, without harm.
 *
 * @param history the backfill
 * @param gap the latest gap
 * @param voided the ranges of the gaps since the latest round began; empty for all
 */
public record Proof(
    Pass history,
    Optional<Pass> comparison,
    Optional<Gap> gap,
    boolean proven,
    Optional<RangeSet> voided) {

  /**
   * A gap with an unchanged reason is recorded only this often, unless it voids more results of a
   * comparison.
   */
  private static final Duration SAME_GAP = Duration.ofMinutes(1);

  /**
   * Writes may be missing from the target, and no list names them.
   *
   * @param number counts from 1
   */
  public record Gap(int number, long atMillis, String reason) {}

  static Proof starting(long nowMillis) {
    return new Proof(
        Pass.backfill(nowMillis), Optional.empty(), Optional.empty(), false, Optional.empty());
  }

  /** Returns the pass that was requested last. */
  public Pass latest() {
    return comparison.orElse(history);
  }

  private int gaps() {
    return gap.map(Gap::number).orElse(0);
  }

  /**
   * Records a gap. Before the backfill begins there is none, because the backfill reads all rows.
   *
   * @param ranges those that the gap can have touched; empty for all
   */
  public Proof withGap(String reason, Optional<RangeSet> ranges, long nowMillis) {
    Optional<RangeSet> wider = voided.flatMap(some -> ranges.map(some::union));
    boolean spoils =
        proven
            || !wider.equals(voided)
            || comparison.filter(pass -> pass.gaps() == gaps()).isPresent();
    boolean repeats =
        gap.filter(last -> last.reason().equals(reason))
            .filter(last -> nowMillis - last.atMillis() < SAME_GAP.toMillis())
            .isPresent();
    if (history.stage() == Stage.WAITING || (repeats && !spoils)) {
      return this;
    }
    return new Proof(
        history, comparison, Optional.of(new Gap(gaps() + 1, nowMillis, reason)), false, wider);
  }

  /** Records a retry of the backfill, whose page may bring back a row that was seen deleted. */
  public Proof withRetry(int range, long nowMillis) {
    String reason = "the history copied ranges after a comparison began";
    return comparison.isEmpty()
        ? this
        : withGap(reason, Optional.of(RangeSet.of(range, range + 1)), nowMillis);
  }

  /** Requests a comparison, or resumes one whose equal ranges still count. */
  public Proof comparing(long nowMillis) {
    Pass last = latest();
    Pass fresh = Pass.requested(last.round() + 1, nowMillis);
    if (last.copies()) {
      return with(fresh);
    }
    boolean hasGap = last.gaps() != gaps();
    boolean counts = !hasGap || voided.isPresent();
    return with(
        switch (last.stage()) {
          case WAITING -> last;
          case RUNNING -> counts ? last : fresh;
          case ENDED -> counts ? last.resumed() : fresh;
          case SUCCEEDED -> hasGap && counts ? last.resumed() : fresh;
        });
  }

  /** Begins the waiting pass, once every node has acknowledged {@code round}. */
  public Proof begun(int round, long nowMillis) {
    Pass last = latest();
    boolean waits = last.stage() == Stage.WAITING && last.round() == round;
    if (!waits) {
      return this;
    }
    Pass running = last.begun(gaps(), voided, nowMillis);
    return last.copies()
        ? with(running)
        : new Proof(history, Optional.of(running), gap, proven, Optional.of(RangeSet.NONE));
  }

  /** Records that every range of {@code pass} was tried. */
  public Proof ended(Pass pass, boolean succeeded, long nowMillis) {
    Pass current = pass.copies() ? history : latest();
    if (current.round() != pass.round() || !current.hasWork()) {
      return this;
    }
    Pass ended = current.at(succeeded ? Stage.SUCCEEDED : Stage.ENDED);
    if (!pass.copies()) {
      boolean proves = succeeded && ended.gaps() == gaps() && history.stage() == Stage.SUCCEEDED;
      return new Proof(history, Optional.of(ended), gap, proves, voided);
    }
    return with(ended);
  }

  /** Records that a comparison has found a difference, before that comparison ends. */
  public Proof refuted() {
    return new Proof(history, comparison, gap, false, voided);
  }

  private Proof with(Pass pass) {
    return pass.copies()
        ? new Proof(pass, comparison, gap, proven, voided)
        : new Proof(history, Optional.of(pass), gap, proven, voided);
  }

  /** Whether a gap has come after the latest comparison began. */
  public boolean hasLaterGap() {
    return comparison
        .filter(last -> last.gaps() != Pass.NOT_BEGUN && last.gaps() != gaps())
        .isPresent();
  }

  /** Says why the copy is not proven; empty if it is. */
  public Optional<String> doubt() {
    if (proven) {
      return Optional.empty();
    }
    if (history.stage() != Stage.SUCCEEDED) {
      return Optional.of(
          history.ended() ? "the backfill has failed ranges" : "the backfill has not ended");
    }
    Pass last = latest();
    if (last.copies()) {
      return Optional.of("no comparison has run; run weir copy compare");
    }
    if (hasLaterGap()) {
      return gap.map(latest ->
          "writes may be missing, because %s; run weir copy compare".formatted(latest.reason()));
    }
    return Optional.of(
        last.ended()
            ? "the last comparison has failed or differing ranges; run weir copy compare"
            : "the comparison has not ended");
  }
}

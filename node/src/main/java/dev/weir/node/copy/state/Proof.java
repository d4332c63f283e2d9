package dev.weir.node.copy.state;

import dev.weir.node.copy.state.Pass.Stage;
import java.time.Duration;
import java.util.Optional;

/**
 * What is known about the equality of the two databases. A copy is proven when a comparison that
 * began after the last gap has found every range equal.
 *
 * <p>Each transition may be repeated, or come late, without harm.
 *
 * @param gap the latest one
 */
public record Proof(Pass history, Optional<Pass> comparison, Optional<Gap> gap, boolean proven) {

  /** A cause that lasts is recorded this often, unless it spoils a comparison. */
  private static final Duration SAME_GAP = Duration.ofMinutes(1);

  /**
   * Writes may be missing from the target, and no list names them.
   *
   * @param number counts from 1
   */
  public record Gap(int number, long atMillis, String reason) {}

  static Proof starting(long nowMillis) {
    return new Proof(Pass.history(nowMillis), Optional.empty(), Optional.empty(), false);
  }

  /** Returns the pass that was requested last. */
  public Pass latest() {
    return comparison.orElse(history);
  }

  private int gaps() {
    return gap.map(Gap::number).orElse(0);
  }

  /** Records a gap. Before the history begins there is none, because the history reads all rows. */
  public Proof withGap(String reason, long nowMillis) {
    boolean spoils = proven || comparison.filter(pass -> pass.gaps() == gaps()).isPresent();
    boolean repeats =
        gap.filter(last -> last.reason().equals(reason))
            .filter(last -> nowMillis - last.atMillis() < SAME_GAP.toMillis())
            .isPresent();
    if (history.stage() == Stage.WAITING || (repeats && !spoils)) {
      return this;
    }
    return new Proof(
        history, comparison, Optional.of(new Gap(gaps() + 1, nowMillis, reason)), false);
  }

  /** Requests a comparison, or resumes one whose equal ranges still count. */
  public Proof comparing(long nowMillis) {
    Pass last = latest();
    Pass fresh = Pass.requested(last.round() + 1, nowMillis);
    if (last.copies()) {
      return with(fresh);
    }
    boolean counts = last.gaps() == gaps();
    return with(
        switch (last.stage()) {
          case WAITING -> last;
          case RUNNING -> counts ? last : fresh;
          case ENDED -> counts ? last.resumed() : fresh;
          case SUCCEEDED -> fresh;
        });
  }

  /** Begins the waiting pass, once every node has acknowledged {@code round}. */
  public Proof begun(int round, long nowMillis) {
    Pass last = latest();
    boolean waits = last.stage() == Stage.WAITING && last.round() == round;
    return waits ? with(last.begun(gaps(), nowMillis)) : this;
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
      return new Proof(history, Optional.of(ended), gap, proves);
    }
    // A retried page can bring back a row that a comparison has already seen deleted.
    return succeeded && comparison.isPresent()
        ? with(ended).withGap("the history copied ranges after a comparison began", nowMillis)
        : with(ended);
  }

  /** Records that a comparison has found a difference, before that comparison ends. */
  public Proof refuted() {
    return new Proof(history, comparison, gap, false);
  }

  private Proof with(Pass pass) {
    return pass.copies()
        ? new Proof(pass, comparison, gap, proven)
        : new Proof(history, Optional.of(pass), gap, proven);
  }

  /** Says why the copy is not proven; empty if it is. */
  public Optional<String> doubt() {
    if (proven) {
      return Optional.empty();
    }
    if (history.stage() != Stage.SUCCEEDED) {
      return Optional.of(
          history.ended() ? "the history has failed ranges" : "the history has not ended");
    }
    Pass last = latest();
    if (last.copies()) {
      return Optional.of("no comparison has run; run weir copy compare");
    }
    if (last.gaps() != Pass.NOT_BEGUN && last.gaps() != gaps()) {
      return gap.map(latest ->
          "writes may be missing, because %s; run weir copy compare".formatted(latest.reason()));
    }
    return Optional.of(
        last.ended()
            ? "the last comparison has failed or differing ranges; run weir copy compare"
            : "the comparison has not ended");
  }
}

package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Sweep;
import dev.weir.chaos.history.Action;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.Outcome;
import dev.weir.chaos.history.RecordedHistory;
import dev.weir.chaos.history.Sighting;
import dev.weir.chaos.history.Span;
import dev.weir.chaos.history.Terms;
import dev.weir.chaos.history.Told;
import dev.weir.messages.Degraded;
import dev.weir.messages.Durability;
import dev.weir.messages.ReadLevel;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.Assertions;

/** Builds a one-channel history and its observations, with explicit times in milliseconds. */
final class Ops {

  Observations seen = new Observations();
  private final RecordedHistory history = new RecordedHistory();
  private CheckerSettings settings = CheckerSettings.ofSeveralRegions();

  Ops with(CheckerSettings others) {
    settings = others;
    return this;
  }

  /** A write that is answered by region 0. */
  Ops write(int session, long message, int version, long from, long to) {
    return write(session, message, version, Histories.span(from, to), Outcome.OK);
  }

  Ops write(int session, long message, int version, Span span, Outcome outcome) {
    return write(session, new Action.Write(message, version), span, outcome, Durability.REGION);
  }

  /** Adds an acknowledged write of session 1. */
  Ops kept(Action.Write write, Span span, Durability durability, Told told) {
    history.add(
        new Operation(
            1, 0, write, Outcome.OK, span, new Terms(0, ReadLevel.SESSION, durability), told));
    return this;
  }

  private Ops write(
      int session, Action.Write write, Span span, Outcome outcome, Durability durability) {
    history.add(
        new Operation(
            session,
            0,
            write,
            outcome,
            span,
            new Terms(0, ReadLevel.SESSION, durability),
            by(0, Told.NEVER)));
    return this;
  }

  Ops strong(int session, long from, long to, Sighting... page) {
    return read(session, Histories.span(from, to), ReadLevel.STRONG, by(0, Told.NEVER), page);
  }

  Ops read(int session, Span span, ReadLevel level, Told told, Sighting... page) {
    history.add(
        new Operation(
            session,
            0,
            new Action.Read(Histories.ALL, List.of(page)),
            Outcome.OK,
            span,
            new Terms(0, level, Durability.REGION),
            told));
    return this;
  }

  Ops add(Operation operation) {
    history.add(operation);
    return this;
  }

  /** Replaces all observations with these final contents. */
  Ops sweptAnew(Sweep sweep) {
    seen = new Observations();
    seen.swept(sweep);
    return this;
  }

  /** Metadata of a region's answer at a time of its clock. */
  static Told by(int region, long atMicros) {
    return new Told(region, Optional.empty(), Optional.empty(), atMicros);
  }

  /** Metadata of a degraded answer that may lack writes of {@code other}. */
  static Told lacking(int region, int other, long beforeMicros) {
    return new Told(
        region,
        Optional.of(new Degraded(Degraded.Reason.OTHER_REGION, other, beforeMicros)),
        Optional.empty());
  }

  Verdict verdict() {
    return Checkers.all(history, seen, settings);
  }

  void assertViolates(Invariant invariant) {
    Verdict verdict = verdict();
    Assertions.assertThat(verdict.tally(invariant).violated()).as(verdict.told()).isPositive();
    Assertions.assertThat(verdict.tally(invariant).judged()).isPositive();
  }

  /** Asserts that the invariant was checked and that none was violated. */
  void assertClean(Invariant judged) {
    Verdict verdict = verdict();
    Assertions.assertThat(verdict.told()).isEmpty();
    Assertions.assertThat(verdict.violated()).isZero();
    Assertions.assertThat(verdict.tally(judged).judged()).isPositive();
  }

  void assertUnjudged(Invariant invariant) {
    Assertions.assertThat(verdict().unjudged()).contains(invariant);
  }
}

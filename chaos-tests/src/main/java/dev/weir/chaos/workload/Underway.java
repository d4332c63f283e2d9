package dev.weir.chaos.workload;

import dev.weir.chaos.history.Action;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.Outcome;
import dev.weir.chaos.history.Span;
import dev.weir.chaos.history.Terms;
import dev.weir.chaos.history.Told;

/**
 * A started operation that has not been recorded yet.
 *
 * @param unanswered the action to record on failure
 */
record Underway(int session, int channel, Action unanswered, long startedNanos, Terms terms) {

  Operation answered(Action action, long endedNanos, Told told) {
    return ended(action, Outcome.OK, endedNanos, told);
  }

  Operation unanswered(Outcome outcome, long endedNanos, Told told) {
    return ended(unanswered, outcome, endedNanos, told);
  }

  private Operation ended(Action action, Outcome outcome, long endedNanos, Told told) {
    return new Operation(
        session, channel, action, outcome, new Span(startedNanos, endedNanos), terms, told);
  }
}

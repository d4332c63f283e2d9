package dev.weir.chaos.drill.report;

import dev.weir.chaos.checker.LostWrites;
import dev.weir.chaos.checker.Verdict;
import dev.weir.chaos.evidence.FaultEvidence;
import dev.weir.chaos.history.RecordedHistory;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Everything recorded during a drill.
 *
 * @param home the affected region's number
 * @param regions region names by number
 * @param usage node counters before, during and after the fault
 * @param evidence the observed effect of each injector step
 * @param contents final version of each message, by channel and id; omits unreadable channels
 * @param lossesAway writes that a survivor lacked during the outage; empty if not checked
 * @param missingAfter acknowledged writes missing at the end, by region name
 * @param verdict the result of the consistency checkers
 * @param inconclusive reasons why the drill proves nothing
 * @param aborted the reason for an abort
 * @param callerFailures the first error message for each error code
 */
public record DrillRecording(
    int home,
    Map<Integer, String> regions,
    PhaseTimes moments,
    RecordedHistory history,
    List<TimelineEvent> events,
    Map<String, NodeRequestCounts> usage,
    List<FaultEvidence> evidence,
    Map<Integer, Map<Long, Integer>> contents,
    Optional<LostWrites> lossesAway,
    Map<String, Long> missingAfter,
    Verdict verdict,
    List<String> inconclusive,
    Optional<String> aborted,
    Map<String, String> callerFailures) {

  /** The phase names, which are the keys of {@link #usage}. */
  public static final String BEFORE = "before";

  public static final String DURING = "during";
  public static final String AFTER = "after";
}

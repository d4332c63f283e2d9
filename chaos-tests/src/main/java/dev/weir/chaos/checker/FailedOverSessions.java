package dev.weir.chaos.checker;

import dev.weir.chaos.checker.history.Action;
import dev.weir.chaos.checker.history.Operation;
import dev.weir.chaos.checker.history.RecordedHistory;
import dev.weir.chaos.checker.history.ResponseMetadata;
import dev.weir.messages.ReadLevel;
import java.util.HashMap;
import java.util.Map;

/**
 * The sessions that a remote region has answered, and those that continue them. Even minutes later,
 * their reads may need the replicas of all regions.
 */
final class FailedOverSessions {

  private final Map<Integer, Long> sinceNanos = new HashMap<>();

  FailedOverSessions(RecordedHistory history) {
    for (int i = 0; i < history.size(); i++) {
      Operation operation = history.operation(i);
      int region = operation.metadata().region();
      boolean failedOver =
          operation.action() instanceof Action.SessionHandOver(int from)
              ? sinceNanos.containsKey(from)
              : region != ResponseMetadata.UNKNOWN_REGION && region != operation.terms().home();
      if (failedOver) {
        sinceNanos.putIfAbsent(operation.session(), operation.span().endedNanos());
      }
    }
  }

  /** Whether the operation is a SESSION read that began after its session had failed over. */
  boolean mayReadAllRegions(Operation operation) {
    return operation.action() instanceof Action.Read
        && operation.terms().level() == ReadLevel.SESSION
        && operation.span().startedNanos()
            >= sinceNanos.getOrDefault(operation.session(), Long.MAX_VALUE);
  }
}

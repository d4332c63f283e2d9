package dev.weir.chaos.workload;

import dev.weir.chaos.history.Action;
import dev.weir.chaos.history.Outcome;
import dev.weir.chaos.history.RequestOptions;
import dev.weir.chaos.history.ResponseMetadata;
import dev.weir.client.Session;
import dev.weir.messages.Call;
import dev.weir.messages.History;
import dev.weir.messages.WeirException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A read that overlaps the session's next operations, whose answers may overtake it. A session has
 * at most one. Thread-safe.
 */
final class OverlappingRead {

  private final SessionLoad load;
  private final AtomicReference<@Nullable PendingOperation> pending = new AtomicReference<>();

  OverlappingRead(SessionLoad load) {
    this.load = load;
  }

  boolean isPending() {
    return pending.get() != null;
  }

  /**
   * Starts the read without blocking.
   *
   * @param number the session's number
   * @param channel the channel's number in the load
   */
  void begin(
      int number, Session session, int channel, History history, Call call, RequestOptions terms) {
    long now = load.nanos();
    RequestOptions within = terms.within(call.deadline().atNanos() - now);
    PendingOperation begun =
        new PendingOperation(number, channel, Action.Read.UNANSWERED, now, within);
    pending.set(begun);
    var _ =
        session
            .handle(history, call)
            .whenComplete((served, failure) -> {
              if (!pending.compareAndSet(begun, null)) {
                return;
              }
              if (failure == null) {
                Action read = LoadSession.read(history, served.answer());
                load.record(
                    begun.answered(read, load.nanos(), ResponseMetadata.of(served.receipt())));
              } else {
                WeirException reason = WeirException.of(failure);
                load.failed(reason);
                load.record(
                    begun.unanswered(
                        SessionLoad.outcome(reason.code()),
                        load.nanos(),
                        ResponseMetadata.failed(reason.code())));
              }
            });
  }

  /** Records a pending read as having no outcome, and ignores its result. */
  void abandon() {
    PendingOperation begun = pending.getAndSet(null);
    if (begun != null) {
      load.record(begun.unanswered(Outcome.NONE, load.nanos(), ResponseMetadata.NOTHING));
    }
  }
}

package dev.weir.node.copy;

import dev.weir.node.copy.state.CopyRecord;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Stops the work of a node that is cut off, before other nodes take its ranges. Each successful
 * poll of the copy's record allows work for {@link #TERM} from that poll's start. Thread-safe, but
 * one thread renews it.
 */
final class Lease {

  static final Duration TERM = Duration.ofSeconds(10);

  /** An older poll or heartbeat may have missed a change, and so proves nothing. */
  static final Duration MAX_POLL_AGE = Duration.ofSeconds(5);

  /** {@code lapses} counts how often the lease had run out before it was renewed. */
  private record Grant(CopyRecord record, long sinceNanos, long lapses) {}

  private final LongSupplier nanos;
  private volatile Grant grant;

  /** Creates a lease that has run out. */
  Lease(CopyRecord record, LongSupplier nanos) {
    this.nanos = nanos;
    this.grant = new Grant(record, nanos.getAsLong() - TERM.toNanos(), 0);
  }

  /** Records a poll that began at {@code sinceNanos}, and has written its heartbeat. */
  void renew(CopyRecord record, long sinceNanos) {
    grant = new Grant(record, sinceNanos, grant.lapses() + (isYoungerThan(TERM) ? 0 : 1));
  }

  /** Cancels all work. */
  void end() {
    grant = new Grant(record(), nanos.getAsLong() - TERM.toNanos(), grant.lapses() + 1);
  }

  CopyRecord record() {
    return grant.record();
  }

  boolean isYoungerThan(Duration age) {
    return nanos.getAsLong() - grant.sinceNanos() < age.toNanos();
  }

  /**
   * Returns a check for one piece of work. It throws a CancellationException once the record no
   * longer wants the work, or the lease has run out at any time since.
   */
  Runnable guard(Predicate<CopyRecord> wanted) {
    long lapses = grant.lapses();
    return () -> {
      if (!isYoungerThan(TERM) || grant.lapses() != lapses || !wanted.test(record())) {
        throw new CancellationException();
      }
    };
  }
}

package dev.weir.node.coalesce;

import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * One channel's batches of tail reads. Reads that are more than a page behind are not batched.
 * Guarded by the stripe's lock.
 */
final class TailReadBatches {

  private final FlightSettings settings;

  /** At most one local and one cross-region batch have space left. */
  private final List<TailReadBatch> all = new ArrayList<>(0);

  private MessageId tooFarBack = MessageId.MIN;

  TailReadBatches(FlightSettings settings) {
    this.settings = settings;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Records that one page cannot reach from before this id to the newest message. */
  void markTooFarBack(MessageId cursor) {
    tooFarBack = cursor.compareTo(tooFarBack) > 0 ? cursor : tooFarBack;
  }

  /** Whether this is a tail read known to be more than a page behind. */
  boolean isFarBack(History wanted) {
    return TailReads.cursorOf(wanted)
        .filter(cursor -> cursor.compareTo(tooFarBack) < 0)
        .isPresent();
  }

  /** Whether the running read's page will be full before it covers the wanted range. */
  boolean endsTooEarly(History running, History wanted) {
    return running.slice() instanceof Slice.After
        && isFarBack(running)
        && (wanted.slice() instanceof Slice.Since || wanted.limit() >= running.limit());
  }

  /**
   * Whether a tail read with a sequence number up to {@code last} is running. Later flights are
   * ignored, because clients that page forward always keep one running. Flights that are more than
   * a page behind are ignored too. A local read never waits for a forwarded flight, because two
   * nodes could then wait for each other.
   */
  boolean mustWaitFor(Collection<Flight<?>> flights, JoinContext now, long last) {
    for (Flight<?> flight : flights) {
      if (flight.request instanceof History running
          && flight.sequence <= last
          && flight.crossRegion == now.crossRegion()
          && (flight.here || !now.here())
          && TailReads.cursorOf(running).isPresent()
          && !isFarBack(running)
          && now.nanos() - flight.createdNanos <= settings.joinCutOff().toNanos()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a batch with space left, creating one if needed.
   *
   * @param sequence the sequence number for a new batch
   */
  TailReadBatch open(History wanted, JoinContext now, long sequence) {
    for (TailReadBatch batch : all) {
      if (batch.crossRegion == now.crossRegion() && batch.size() < settings.waitersPerFlight()) {
        return batch;
      }
    }
    TailReadBatch first = new TailReadBatch(wanted, now, sequence);
    all.add(first);
    return first;
  }

  /** A snapshot in sequence order. */
  List<TailReadBatch> list() {
    return List.copyOf(all);
  }

  void remove(TailReadBatch batch) {
    all.remove(batch);
  }

  void expireWaiters(long nowNanos, List<Waiter<?>> expired) {
    all.forEach(batch -> batch.expireWaiters(nowNanos, expired));
  }
}

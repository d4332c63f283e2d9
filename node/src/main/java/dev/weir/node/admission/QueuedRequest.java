package dev.weir.node.admission;

import dev.weir.node.admission.AdmissionEvents.Reason;
import dev.weir.node.foundation.requests.Chain;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request in admission control. Its fields change under the lock of {@link AdmissionControl}.
 *
 * @param <T> its answer
 */
final class QueuedRequest<T> extends Chain.Member<QueuedRequest<?>> {

  final Work<T> work;
  final Consumer<Reply<T>> rest;
  final Reply<T> reply;
  final long key;
  final Port port;
  final Priority priority;
  final Object client;
  final long bytes;
  final int roundTrips;

  /** Set once it is to be refused. */
  @Nullable Reason refusal;

  /** The share in which it has a place. */
  @Nullable PartitionShare share;

  /** The queue that has held it back. */
  @Nullable PartitionQueue heldBy;

  /** Whether it has left its priority's queue for a slot. */
  boolean tookTurn;

  /** When it entered its latest queue. */
  long queuedNanos;

  long startedNanos;

  /** Requests in flight when this one started, itself included; 0 while it has no slot. */
  int inFlight;

  /** The places of its share that were taken when it got one, its own included. */
  int places;

  QueuedRequest(Work<T> work, Consumer<Reply<T>> rest, Reply<T> reply) {
    this.work = work;
    this.rest = rest;
    this.reply = reply;
    this.key = work.key();
    this.port = work.port();
    this.priority = work.priority();
    this.client = work.caller();
    this.bytes = work.bytes();
    this.roundTrips = work.roundTrips();
  }

  /** The time until the last caller stops waiting. */
  long leftNanos(long nowNanos) {
    return work.leftNanos(nowNanos);
  }
}

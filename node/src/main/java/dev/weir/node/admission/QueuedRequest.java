package dev.weir.node.admission;

import dev.weir.node.admission.AdmissionEvents.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request in admission control, and the future of its answer. Its fields change under the lock of
 * {@link AdmissionControl}.
 *
 * @param <T> its answer
 */
final class QueuedRequest<T> extends CompletableFuture<T> {

  final Work<T> work;
  final Supplier<CompletionStage<T>> rest;
  final long key;
  final Port port;
  final Priority priority;
  final Object client;
  final long bytes;

  /** Set once it is to be refused. */
  @Nullable Reason refusal;

  /** The share in which it has a place. */
  @Nullable PartitionShare share;

  /** The queue that has held it back, since {@link #heldNanos}. */
  @Nullable PartitionQueue heldBy;

  /** Whether it has left its priority's queue for a slot. */
  boolean tookTurn;

  long heldNanos;
  long startedNanos;

  /** Requests in flight when this one started, itself included; 0 while it has no slot. */
  int inFlight;

  /** The places of its share that were taken when it got one, its own included. */
  int places;

  QueuedRequest(Work<T> work, Supplier<CompletionStage<T>> rest) {
    this.work = work;
    this.rest = rest;
    this.key = work.key();
    this.port = work.port();
    this.priority = work.priority();
    this.client = work.caller();
    this.bytes = work.bytes();
  }

  /** The time until the last caller stops waiting. */
  long leftNanos(long nowNanos) {
    return work.leftNanos(nowNanos);
  }
}

package dev.weir.node;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.HybridClock;
import dev.weir.messages.MessageId;
import dev.weir.messages.MessageNamer;
import dev.weir.messages.WeirException;
import dev.weir.messages.WorkerLease;
import dev.weir.node.admission.Naming;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Names messages for clients without a worker number, also after the machine's clock was set.
 *
 * <p>Names never run backwards, and a lease holds for a span of wall time. So neither is of use
 * once the clock has stepped by more than {@code limits.clock-drift}:
 *
 * <ol>
 *   <li>From the step on, the node names nothing: the new time may be the wrong one.
 *   <li>When the clock is found right, the node begins anew with a new lease.
 * </ol>
 *
 * <p>Any thread.
 */
final class NodeNames implements LongFunction<MessageId> {

  /**
   * Names by one setting of the clock.
   *
   * @param basisMillis wall time less ticker, which changes when the clock is set
   */
  private record Generation(Naming naming, NodeLease lease, long basisMillis) {}

  /** Clients refuse names that are further ahead, whatever drift the node allows. */
  private static final long MAX_STEP_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private final Footing footing;
  private final NodeLease.Source source;
  private final ScheduledExecutorService scheduler;
  private final Duration drift;
  private final CompletableFuture<WorkerLease> firstLease = new CompletableFuture<>();
  private volatile Generation generation;

  // Guarded by this.
  private boolean stepped;
  private boolean ended;

  /**
   * Asks for a lease.
   *
   * @param scheduler of one thread; its owner shuts it down
   */
  NodeNames(
      Footing footing,
      NodeLease.Source source,
      ScheduledExecutorService scheduler,
      Duration drift) {
    this.footing = footing;
    this.source = source;
    this.scheduler = scheduler;
    this.drift = drift;
    this.generation = begin();
  }

  private Generation begin() {
    long basisMillis = basisMillis();
    // Not the clock that answers carry: what one client has seen must not date others' messages.
    HybridClock clock = new HybridClock(footing.wall());
    MessageNamer namer = new MessageNamer(clock, footing.ticker());
    Naming naming = new Naming(clock, namer, drift);
    UUID holder = new UUID(footing.random().nextLong(), footing.random().nextLong());
    NodeLease lease =
        new NodeLease(holder, namer, source, scheduler, footing.ticker(), footing.random());
    var _ =
        lease
            .start()
            .handle((first, failure) ->
                failure == null
                    ? firstLease.complete(first)
                    : firstLease.completeExceptionally(failure));
    return new Generation(naming, lease, basisMillis);
  }

  private long basisMillis() {
    return footing.wall().millis() - TimeUnit.NANOSECONDS.toMillis(footing.ticker().nanos());
  }

  private boolean hasSteppedSince(Generation since) {
    return Math.abs(basisMillis() - since.basisMillis())
        > Math.min(drift.toMillis(), MAX_STEP_MILLIS);
  }

  @Override
  public MessageId apply(long seenMicros) {
    Generation now = generation;
    if (hasSteppedSince(now)) {
      throw new WeirException(
          ErrorCode.UNAVAILABLE,
          "this node's clock was just set; another node may name the message");
    }
    return now.naming().apply(seenMicros);
  }

  /** The clock was compared with others. */
  synchronized void clockCompared(boolean right) {
    stepped |= hasSteppedSince(generation);
    if (stepped && right && !ended) {
      stepped = false;
      var _ = generation.lease().end();
      generation = begin();
    }
  }

  /** Fails if every number is taken. Asking goes on. */
  CompletionStage<WorkerLease> firstLease() {
    return firstLease;
  }

  /** Names nothing from here on, and gives the number back. */
  synchronized CompletionStage<Void> end() {
    ended = true;
    return generation.lease().end();
  }
}

package dev.weir.node.chat.ids;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.ids.MessageNamer;
import dev.weir.client.ids.WorkerGrant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.client.transport.Ground;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Generates message ids for clients without a worker number, and recovers from clock steps. A
 * worker number is the leased part of an id that keeps it unique.
 *
 * <p>Ids never go backwards, and a lease covers a span of wall time. A clock step larger than
 * {@code limits.clock-drift} therefore invalidates both:
 *
 * <ol>
 *   <li>After the step the node generates no ids, because the new time may be wrong.
 *   <li>Once other clocks confirm the time, the node starts over with a new lease.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class ServerSideMessageIds implements LongFunction<MessageId> {

  /**
   * The generator and lease in use between two clock steps.
   *
   * @param basisMillis wall time minus monotonic time; changes when the clock steps
   */
  private record Generation(MessageIdService idService, OwnWorkerLease lease, long basisMillis) {}

  /**
   * Rejects a lease that starts far ahead, as from another region's node with a wrong clock. The
   * lease stays reserved, because a renewal's period includes time that is already used.
   */
  private record TimelySource(OwnWorkerLease.Source source, InstantSource wall, long mostMillis)
      implements OwnWorkerLease.Source {

    @Override
    public CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept, Deadline deadline) {
      return source.lease(holder, kept, deadline).thenApply(this::requireTimely);
    }

    private WorkerGrant requireTimely(WorkerGrant grant) {
      long aheadMillis = TimeUnit.MICROSECONDS.toMillis(grant.lease().fromMicros()) - wall.millis();
      if (aheadMillis > mostMillis) {
        throw new WeirException(
            ErrorCode.UNAVAILABLE,
            "the lease from region %d starts %d ms ahead of this node's clock; check the clocks"
                .formatted(grant.lease().region(), aheadMillis));
      }
      return grant;
    }

    @Override
    public CompletionStage<Void> end(UUID holder, WorkerLease rest, Deadline deadline) {
      return source.end(holder, rest, deadline);
    }
  }

  /** Clients reject ids that are further ahead, whatever drift the node allows. */
  private static final long MAX_STEP_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private final Ground ground;
  private final OwnWorkerLease.Source source;
  private final ScheduledExecutorService scheduler;
  private final Duration drift;
  private final long toleratedMillis;
  private final CompletableFuture<WorkerLease> firstLease = new CompletableFuture<>();
  private volatile Generation generation;

  // Guarded by this.
  private boolean stepped;
  private boolean ended;

  /**
   * Requests the first lease.
   *
   * @param scheduler single-threaded; the caller shuts it down
   */
  public ServerSideMessageIds(
      Ground ground,
      OwnWorkerLease.Source source,
      ScheduledExecutorService scheduler,
      Duration drift) {
    this.ground = ground;
    this.scheduler = scheduler;
    this.drift = drift;
    this.toleratedMillis = Math.min(drift.toMillis(), MAX_STEP_MILLIS);
    this.source = new TimelySource(source, ground.wall(), toleratedMillis);
    this.generation = begin();
  }

  private Generation begin() {
    long basisMillis = basisMillis();
    // Separate from the clock in responses, so one client's timestamps cannot shift others' ids.
    HybridClock clock = new HybridClock(ground.wall());
    MessageNamer namer = new MessageNamer(clock, ground.ticker());
    MessageIdService idService = new MessageIdService(clock, namer, drift);
    UUID holder = new UUID(ground.random().nextLong(), ground.random().nextLong());
    OwnWorkerLease lease =
        new OwnWorkerLease(holder, namer, source, scheduler, ground.ticker(), ground.random());
    var _ =
        lease
            .start()
            .handle((first, failure) ->
                failure == null
                    ? firstLease.complete(first)
                    : firstLease.completeExceptionally(failure));
    return new Generation(idService, lease, basisMillis);
  }

  private long basisMillis() {
    return ground.wall().millis() - TimeUnit.NANOSECONDS.toMillis(ground.ticker().nanos());
  }

  private boolean hasSteppedSince(Generation since) {
    return Math.abs(basisMillis() - since.basisMillis()) > toleratedMillis;
  }

  @Override
  public MessageId apply(long seenMicros) {
    Generation now = generation;
    if (hasSteppedSince(now)) {
      throw new WeirException(
          ErrorCode.UNAVAILABLE, "this node's clock was just set; try another node");
    }
    return now.idService().apply(seenMicros);
  }

  /** Takes the result of a clock comparison, and starts over after a confirmed step. */
  public synchronized void clockCompared(boolean right) {
    stepped |= hasSteppedSince(generation);
    if (stepped && right && !ended) {
      stepped = false;
      var _ = generation.lease().end();
      generation = begin();
    }
  }

  /** Fails if all worker numbers are taken; the node keeps trying. */
  public CompletionStage<WorkerLease> firstLease() {
    return firstLease;
  }

  /** Stops generating ids and releases the worker number. */
  public synchronized CompletionStage<Void> end() {
    ended = true;
    return generation.lease().end();
  }
}

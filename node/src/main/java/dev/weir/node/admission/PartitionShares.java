package dev.weir.node.admission;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The shares of all partitions. A share exists while it has a request, and for a minute after it
 * has held one back. A partition that is alone on the node needs no share.
 *
 * <p>Guarded by the lock of {@link AdmissionControl}, except for {@link #isHeld} and {@link
 * #isAlone}.
 */
final class PartitionShares {

  /** A partition counts as present, or as held back, for this long after the event. */
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Beyond this many queues, an idle one is forgotten at once. */
  private static final int MAX_REMEMBERED = 256;

  private static final double SMOOTHING = 0.05;

  private final ConcurrencyLimit limit;
  private final BooleanSupplier contended;
  private final Map<PartitionShare.Key, PartitionShare> shares = new HashMap<>();

  /** The shares with a queue, oldest first. */
  private final Set<PartitionShare> holding = new LinkedHashSet<>();

  private volatile Set<Long> heldKeys = Set.of();
  private volatile LongPredicate alone = _ -> true;

  /** The mean latency of the partitions without a queue. */
  private double commonNanos;

  private long latestKey;
  private long latestNanos;

  /** The latest arrival for a partition other than {@link #latestKey}. */
  private long otherNanos;

  /** Requests of shares without a crowd that have started since the latest tick. */
  private long passed;

  /**
   * Creates the shares.
   *
   * @param contended whether requests wait for a slot
   */
  PartitionShares(ConcurrencyLimit limit, BooleanSupplier contended, long nowNanos) {
    this.limit = limit;
    this.contended = contended;
    this.latestNanos = nowNanos - RECENT_NANOS;
    this.otherNanos = latestNanos;
  }

  void onArrival(QueuedRequest<?> request, long nowNanos) {
    if (request.work.hasBystanders()) {
      otherNanos = nowNanos;
    } else if (request.key != latestKey) {
      otherNanos = latestNanos;
    }
    latestKey = request.key;
    latestNanos = nowNanos;
  }

  /** If the request has to wait for a place, counts it and returns its queue. */
  @Nullable PartitionQueue hold(QueuedRequest<?> request, long nowNanos) {
    PartitionShare share =
        request.share == null ? shares.get(PartitionShare.Key.of(request)) : null;
    if (share == null
        || (hasPlace(share, nowNanos) && (share.queue == null || !share.queue.isReady()))) {
      return null;
    }
    if (share.queue == null) {
      share.queue = new PartitionQueue(request.work, limit);
      holding.add(share);
    }
    share.queue.count(request, nowNanos);
    return share.queue;
  }

  private boolean hasPlace(PartitionShare share, long nowNanos) {
    return share.taken < PartitionShare.LEAST_PLACES
        || share.taken < Math.min(share.places(), mostPlaces())
        || (share.key.partition() == latestKey
            && nowNanos - otherNanos >= RECENT_NANOS
            && (share.queue == null || share.queue.size() == 0 || share.taken < limit.now()));
  }

  /** Half of the limit counts as using it, so the limit can still rise. */
  private int mostPlaces() {
    int parts = contended.getAsBoolean() ? 4 : 2;
    return Math.max(PartitionShare.LEAST_PLACES, limit.now() / parts + 1);
  }

  /** Gives an arriving request a place if one is free. Requires that no request waits. */
  boolean tryStart(QueuedRequest<?> request, long nowNanos) {
    onArrival(request, nowNanos);
    PartitionShare share = shareOf(request);
    boolean starts = hasPlace(share, nowNanos);
    if (starts) {
      request.startedNanos = nowNanos;
      pass(request, share, nowNanos);
    }
    return starts;
  }

  /** Gives a starting request a place, unless it has one. */
  void onStart(QueuedRequest<?> request, long nowNanos) {
    request.startedNanos = nowNanos;
    if (request.share == null) {
      pass(request, shareOf(request), nowNanos);
    }
  }

  private PartitionShare shareOf(QueuedRequest<?> request) {
    var fresh = new PartitionShare(PartitionShare.Key.of(request));
    return Objects.requireNonNullElse(shares.putIfAbsent(fresh.key, fresh), fresh);
  }

  private void pass(QueuedRequest<?> request, PartitionShare share, long nowNanos) {
    share.take(request, nowNanos);
    passed += share.queue == null || share.queue.idleNanos(nowNanos) > RECENT_NANOS ? 1 : 0;
  }

  /** Learns from a request that has run. Call it before {@link #release}. */
  void sample(QueuedRequest<?> request, long nowNanos, boolean succeeded) {
    if (request.share != null && request.share.queue != null) {
      long common = contended.getAsBoolean() ? (long) commonNanos : 0;
      request.share.sample(request, nowNanos, succeeded, common, mostPlaces());
    } else if (succeeded) {
      commonNanos += SMOOTHING * (nowNanos - request.startedNanos - commonNanos);
    }
  }

  /**
   * Frees a request's place, if it has one.
   *
   * @param bytes includes the answer; 0 if unknown
   * @param placed gets the waiting requests that now have a place
   */
  void release(
      QueuedRequest<?> request, long bytes, long nowNanos, Consumer<QueuedRequest<?>> placed) {
    PartitionShare share = request.share;
    if (share == null) {
      return;
    }
    share.taken--;
    if (request.heldBy != null) {
      request.heldBy.ended(request, bytes);
    }
    if (share.queue != null) {
      fill(share, share.queue, nowNanos, placed);
    } else if (share.taken == 0) {
      shares.remove(share.key);
    }
  }

  private void fill(
      PartitionShare share,
      PartitionQueue queue,
      long nowNanos,
      Consumer<QueuedRequest<?>> placed) {
    while (queue.isReady() && hasPlace(share, nowNanos)) {
      QueuedRequest<?> next = queue.next(nowNanos);
      share.take(next, nowNanos);
      placed.accept(next);
    }
  }

  /** Fills the places that have opened over time. Returns the requests that are out of time. */
  List<QueuedRequest<?>> tick(long nowNanos, long leastNanos, Consumer<QueuedRequest<?>> placed) {
    List<QueuedRequest<?>> late = new ArrayList<>(0);
    Set<Long> keys = new HashSet<>();
    for (PartitionShare share : List.copyOf(holding)) {
      PartitionQueue queue = Objects.requireNonNull(share.queue);
      late.addAll(queue.tick(nowNanos, leastNanos, passed, share.isSteady()));
      long idleNanos = queue.idleNanos(nowNanos);
      if (idleNanos < RECENT_NANOS) {
        keys.add(share.key.partition());
      }
      if (queue.size() > 0) {
        share.growIfStalled(nowNanos, mostPlaces());
        fill(share, queue, nowNanos, placed);
      } else if (idleNanos > REMEMBERED_NANOS
          || (share.taken == 0 && holding.size() > MAX_REMEMBERED)) {
        forget(share);
      }
    }
    heldKeys = keys;
    publishAlone(nowNanos);
    passed = 0;
    return late;
  }

  private void forget(PartitionShare share) {
    holding.remove(share);
    share.queue = null;
    if (share.taken == 0) {
      shares.remove(share.key);
    }
  }

  private void publishAlone(long nowNanos) {
    long latest = latestKey;
    boolean none = nowNanos - latestNanos >= RECENT_NANOS;
    boolean one = nowNanos - otherNanos >= RECENT_NANOS;
    alone = key -> none || (one && key == latest);
  }

  boolean isAlone(long key) {
    return alone.test(key);
  }

  boolean isHeld(long key) {
    return heldKeys.contains(key);
  }

  /** The shares in memory. */
  int size() {
    return shares.size();
  }

  List<HeldPartition> report(long nowNanos) {
    return holding.stream()
        .map(share ->
            Objects.requireNonNull(share.queue)
                .report(share.key.writes(), Math.min(share.places(), mostPlaces()), nowNanos))
        .sorted(Comparator.comparingLong(HeldPartition::held).reversed())
        .toList();
  }
}

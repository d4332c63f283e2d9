package dev.weir.node.admission;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for a place in one {@link PartitionShare}, and their counts. Guarded by
 * the lock of {@link AdmissionControl}.
 */
final class PartitionQueue {

  /** Weight of the latest sample in the mean wait. */
  private static final double SMOOTHING = 0.05;

  /** Naming a caller costs more than queueing its request, so each connection is named once. */
  private static final int MAX_CONNECTIONS = 64;

  private static final int REPORTED_CALLERS = 16;

  /** The delay that a partition of fast statements may cause in the database. */
  private static final long DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  /** The same for writes. They are so cheap that a database is efficient only with batches. */
  private static final long WRITES_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** The same once its own requests wait long. A database answers more if it is kept busy. */
  private static final long PRESSED_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long LONG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_250);

  /** A connection keeps its turn this long, so that its answers share system calls. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final class CallerCount {
    final String name;
    long held;

    CallerCount(String name) {
      this.name = name;
    }
  }

  private final FairQueue requests;
  private final ControlledDelay delay = new ControlledDelay();
  private final Port port;
  private final Work.Name name;
  private final boolean dryRun;
  private final long usualDelayNanos;

  /** The connections since the latest {@link #tick}. */
  private final Map<Object, CallerCount> connections = new LinkedHashMap<>();

  private final Map<String, Long> callers = new TreeMap<>();

  /** The connection that is being served, since {@link #turnNanos}. */
  private @Nullable Object turn;

  private long turnNanos;
  private long heldNanos;
  private long held;
  private long refused;
  private long spared;
  private double waitNanos;

  PartitionQueue(Work<?> first, ConcurrencyLimit limit) {
    this.requests = new FairQueue(limit, 0);
    this.port = first.port();
    this.name = first.name();
    this.dryRun = first.isDryRun();
    this.usualDelayNanos = first.isWrite() ? WRITES_DELAY_NANOS : DELAY_NANOS;
  }

  int size() {
    return requests.size();
  }

  /** The time since a request last waited. */
  long idleNanos(long nowNanos) {
    return size() > 0 ? 0 : nowNanos - heldNanos;
  }

  /** Counts a request that has found no place. */
  void count(QueuedRequest<?> request, long nowNanos) {
    heldNanos = nowNanos;
    held++;
    if (connections.size() == MAX_CONNECTIONS) {
      sumCallers();
    }
    connections.computeIfAbsent(request.client, _ -> new CallerCount(request.work.callerName()))
        .held++;
  }

  private void sumCallers() {
    connections.values().forEach(each -> callers.merge(each.name, each.held, Long::sum));
    connections.clear();
    while (callers.size() > REPORTED_CALLERS) {
      callers.remove(Collections.min(callers.entrySet(), Map.Entry.comparingByValue()).getKey());
    }
  }

  /**
   * Returns false if the request would wait too long.
   *
   * @param hasSpace whether the node has space for it behind so many others
   */
  boolean tryAdd(QueuedRequest<?> request, long nowNanos, IntPredicate hasSpace) {
    request.queuedNanos = nowNanos;
    int ahead = requests.add(request);
    if (!hasSpace.test(ahead) || !delay.mayWait(nowNanos, ahead, request.leftNanos(nowNanos))) {
      requests.withdraw(request);
      delay.refused();
      refused++;
      return false;
    }
    delay.waiting(nowNanos, size());
    if (request.work.isForwarded()) {
      delay.forwarded(nowNanos);
    }
    return true;
  }

  /** The delay that the partition may cause in the database. */
  long toleratedNanos() {
    return waitNanos > LONG_WAIT_NANOS || delay.isRefusing()
        ? PRESSED_DELAY_NANOS
        : usualDelayNanos;
  }

  boolean isReady() {
    return requests.isReady();
  }

  /** Requires {@link #isReady}. Call {@link #ended} when the request gives up its place. */
  QueuedRequest<?> next(long nowNanos) {
    QueuedRequest<?> request =
        turn != null && nowNanos - turnNanos < TURN_NANOS ? requests.nextOf(turn) : null;
    if (request == null) {
      request = requests.next();
      turn = request.client;
      turnNanos = nowNanos;
    }
    request.heldBy = this;
    heldNanos = nowNanos;
    waitNanos += SMOOTHING * (nowNanos - request.queuedNanos - waitNanos);
    request.queuedNanos = nowNanos;
    delay.dequeued(nowNanos);
    delay.waiting(nowNanos, size());
    return request;
  }

  void ended(QueuedRequest<?> request, long bytes) {
    requests.ended(request, bytes);
  }

  /**
   * Returns the requests with less than {@code leastNanos} left.
   *
   * @param passed the requests that have started without a wait since the previous tick
   * @param steady whether to return also those that the queue cannot reach in time
   */
  List<QueuedRequest<?>> tick(long nowNanos, long leastNanos, long passed, boolean steady) {
    if (size() == 0 && connections.isEmpty()) {
      return List.of();
    }
    spared += passed;
    sumCallers();
    List<QueuedRequest<?>> late = new ArrayList<>(0);
    requests.removeExpired(
        nowNanos, leastNanos, steady ? delay.shortestGapNanos(nowNanos) : 0, late);
    refused += late.size();
    delay.waiting(nowNanos, size());
    return late;
  }

  HeldPartition report(boolean writes, int places, long nowNanos) {
    return new HeldPartition(
        port,
        name,
        writes,
        dryRun,
        Duration.ofNanos(idleNanos(nowNanos)),
        places,
        size(),
        held,
        refused,
        spared,
        Duration.ofNanos((long) waitNanos),
        Map.copyOf(callers));
  }
}

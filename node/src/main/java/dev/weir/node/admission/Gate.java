package dev.weir.node.admission;

import dev.weir.node.admission.AdmissionEvents.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps hot partitions from delaying the other requests of a database shard ({@link GateKey}). A
 * gate moves an existing queue from the database into the node, and orders it fairly.
 *
 * <ul>
 *   <li>While {@link Crowds} queue in the shard, their requests wait for a permit of the {@link
 *       CrowdLimit}. All others pass.
 *   <li>While most answers come too late and no crowd is the cause, the shard is overloaded. All
 *       requests then wait for a permit of one {@link Window}.
 * </ul>
 *
 * <p>Thread-safe. A request outside a crowd takes the lock only in an overload. Methods return the
 * requests that are ready to start or to be refused, which the caller does outside the lock.
 */
final class Gate {

  /** A limit ends after this time without a waiting request. */
  static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The delay that a crowd of readers may cause for other partitions. */
  private static final long READS_DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  /** The same for writes. They are so cheap that a database is efficient only with many at once. */
  private static final long WRITES_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** The same where no request passes the queue, so that only throughput counts. */
  private static final long BUSY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final Priority[] PRIORITIES = Priority.values();

  final int number;
  final GateKey key;
  private final NodeTotals node;
  private final Crowds crowds = new Crowds();
  private final LongAdder running = new LongAdder();

  /** The lead of late answers over timely ones, which stays at 0 in a healthy shard. */
  private final AtomicInteger lateLead = new AtomicInteger();

  private volatile boolean congested;

  /** Null unless the shard is overloaded. Changes are guarded by this, as are the fields below. */
  private volatile @Nullable Window overload;

  private CrowdLimit limit = new CrowdLimit.Open();
  private final List<FairQueue> queues =
      Stream.generate(FairQueue::new).limit(PRIORITIES.length).toList();

  /** By {@link Work#key}, or 0 for requests outside crowds. The least recently used comes first. */
  private final SequencedMap<Long, ThrottledPartition> throttled = new LinkedHashMap<>();

  /** The requests in flight that have taken a permit, by priority. */
  private final int[] permitted = new int[PRIORITIES.length];

  private int crowdsRunning;
  private int stalls;
  private boolean dryRun;
  private long latestCrowd;
  private int waiting;
  private long waitedNanos;

  Gate(int number, GateKey key, NodeTotals node) {
    this.number = number;
    this.key = key;
    this.node = node;
  }

  /** Whether the latest answer was long delayed. */
  boolean isCongested() {
    return congested;
  }

  synchronized int waitingInOverload() {
    return overload == null ? 0 : waiting;
  }

  /** Takes an arriving request, and returns whether it is ready. */
  boolean offer(QueuedRequest<?> request, long nowNanos) {
    boolean outside = crowds.tryAddOutside(request);
    if (outside && overload == null) {
      node.passed.increment();
      countRunning(request, 1);
      return true;
    }
    request.work.onQueued();
    synchronized (this) {
      if (!outside) {
        join(request, nowNanos);
      }
      List<QueuedRequest<?>> ready = new ArrayList<>(1);
      startOrQueue(request, nowNanos, ready);
      return !ready.isEmpty();
    }
  }

  private void join(QueuedRequest<?> request, long nowNanos) {
    if (crowds.isEmpty() && request.key != latestCrowd) {
      limit = new CrowdLimit.Open();
    } else if (crowds.isEmpty() && limit instanceof CrowdLimit.Limiting(Window window)) {
      window.restartStallTimer(nowNanos);
    }
    if (crowds.join(request)) {
      node.beforeCrowds.add(crowds.before(request));
    }
    latestCrowd = request.key;
    dryRun = request.work.isDryRun();
    if (limit instanceof CrowdLimit.Open) {
      ThrottledPartition known = throttled.get(request.key);
      if (known != null
          && known.limit != null
          && known.idleNanos(nowNanos) < Baseline.MEMORY.toNanos()) {
        known.limit.window().resume(nowNanos);
        setLimit(known.limit, nowNanos);
      } else {
        crowds.suspects.remove(request.key);
        if (request.work.isThrottledAtSender()) {
          limitCrowds(nowNanos);
        }
      }
    }
  }

  private void setLimit(CrowdLimit next, long nowNanos) {
    if (limit instanceof CrowdLimit.Open && !(next instanceof CrowdLimit.Open)) {
      waitedNanos = nowNanos;
      node.limiting.add(this);
    }
    limit = next;
  }

  private void startOrQueue(QueuedRequest<?> request, long nowNanos, List<QueuedRequest<?>> ready) {
    FairQueue queue = queues.get(request.priority.ordinal());
    if ((overload == null && request.crowd == null)
        || (queue.isEmpty() && hasPermit(request.priority, nowNanos))) {
      start(request, nowNanos, ready);
      return;
    }
    countThrottled(request, nowNanos);
    // Crowds compete as partitions. In an overload every partition is another, so callers do.
    Object group = overload == null ? request.key : request.work.caller();
    Object flow = overload == null ? request.work.caller() : Optional.ofNullable(request.crowd);
    if (request.work.isDryRun()) {
      start(request, nowNanos, ready);
    } else if (node.hasSpace(request, !queue.has(group, flow))) {
      queue.add(request, group, flow);
      countWaiting(request, 1);
    } else {
      refuse(request, nowNanos, ready);
    }
  }

  private void countThrottled(QueuedRequest<?> request, long nowNanos) {
    waitedNanos = request.work.isDryRun() ? waitedNanos : nowNanos;
    if (request.throttled == null) {
      request.throttled = recordOf(request);
      request.throttled.onThrottled(request, nowNanos);
      node.events.throttled();
    }
  }

  private ThrottledPartition recordOf(QueuedRequest<?> request) {
    long partition = request.crowd == null ? 0 : request.key;
    ThrottledPartition known =
        throttled.computeIfAbsent(partition, _ -> new ThrottledPartition(request));
    throttled.putLast(partition, known);
    if (throttled.size() > ThrottledPartition.MAX_LISTED) {
      crowds.suspects.remove(throttled.pollFirstEntry().getKey());
    }
    return known;
  }

  private void remember(long partition, ThrottledPartition known, CrowdLimit.Limiting proven) {
    known.limit = proven;
    crowds.suspects.add(partition);
  }

  private boolean hasPermit(Priority priority, long nowNanos) {
    Window window = overload;
    int own = permitted[priority.ordinal()];
    if (window == null) {
      // Without an overload, no priority starves.
      return crowdsRunning < limit.permits() || own == 0;
    }
    int least = priority.partOf(node.limits.leastInFlight());
    return (running.intValue() < priority.partOf(window.size())
            && (priority != Priority.OTHER_REGION
                || node.ramp.admits(nowNanos, own, window.size())))
        || (node.running() < least && running.intValue() * node.limiting.size() < least);
  }

  private void start(QueuedRequest<?> request, long nowNanos, List<QueuedRequest<?>> ready) {
    countRunning(request, 1);
    countPermit(request, 1);
    request.stalls = stalls;
    request.position =
        overload != null || request.crowd == null
            ? Math.max(1, running.intValue())
            : crowdsRunning + crowds.before(request);
    endWait(request, nowNanos, ready);
  }

  private void refuse(QueuedRequest<?> request, long nowNanos, List<QueuedRequest<?>> ready) {
    request.refusal = reason(request.priority);
    crowds.remove(request);
    endWait(request, nowNanos, ready);
  }

  private Reason reason(Priority priority) {
    Window window = overload;
    if (window == null) {
      return Reason.PARTITION;
    }
    if (priority == Priority.HOME || running.intValue() >= window.size()) {
      return Reason.LIMIT;
    }
    return priority == Priority.OTHER_REGION && running.intValue() < priority.partOf(window.size())
        ? Reason.RAMP
        : Reason.PART;
  }

  private static void endWait(
      QueuedRequest<?> request, long nowNanos, List<QueuedRequest<?>> ready) {
    if (request.throttled != null) {
      request.throttled.onLeft(request, nowNanos);
    }
    ready.add(request);
  }

  private void countRunning(QueuedRequest<?> request, int change) {
    running.add(change);
    node.running(request.priority).add(change);
  }

  private void countPermit(QueuedRequest<?> request, int change) {
    permitted[request.priority.ordinal()] += change;
    crowdsRunning += request.crowd == null ? 0 : change;
  }

  private void countWaiting(QueuedRequest<?> request, int change) {
    waiting += change;
    node.countWaiting(request, change);
  }

  /**
   * Ends a request that has started.
   *
   * @param sample null if the outcome says nothing about the database
   */
  List<QueuedRequest<?>> release(QueuedRequest<?> request, @Nullable Sample sample, long nowNanos) {
    countRunning(request, -1);
    boolean timingOut = sample != null && isTimingOut(sample);
    if (request.position == 0 && overload == null && !timingOut) {
      crowds.remove(request);
      return List.of();
    }
    synchronized (this) {
      List<QueuedRequest<?>> ready = new ArrayList<>(1);
      crowds.remove(request);
      if (request.position > 0 && request.stalls == stalls) {
        countPermit(request, -1);
      }
      if (timingOut && overload == null) {
        onTimingOut(nowNanos, ready);
      }
      if (sample != null) {
        learn(request, sample);
      }
      Window window = overload;
      if (window != null && window.findsNoDelay()) {
        // The late answers came from a pause.
        setOverload(null, nowNanos, ready);
      }
      startWaiting(nowNanos, ready);
      return ready;
    }
  }

  /**
   * Whether late answers lead by more than chance explains. A timely answer of a healthy shard
   * writes nothing here.
   */
  private boolean isTimingOut(Sample sample) {
    if (congested != sample.isLongDelayed()) {
      congested = sample.isLongDelayed();
    }
    if (!sample.isLate()) {
      if (lateLead.get() > 0) {
        lateLead.decrementAndGet();
      }
      return false;
    }
    boolean leads =
        lateLead.incrementAndGet() >= Math.max(Round.MIN_SAMPLES, Math.sqrt(running.intValue()));
    if (leads) {
      lateLead.set(0);
    }
    return leads;
  }

  private void learn(QueuedRequest<?> request, Sample sample) {
    Window window = overload;
    long now = sample.endNanos();
    if (request.work.isDryRun() && (window != null || !(limit instanceof CrowdLimit.Open))) {
      // A dry run cannot test its limit, so the limit lasts as long as the delay.
      boolean lasts =
          window == null ? request.crowd != null && sample.isDelayed() : sample.isLate();
      waitedNanos = lasts ? now : waitedNanos;
    } else if (window != null) {
      boolean first = window.latencyNanos() == 0;
      window.onAnswer(sample, BUSY_DELAY_NANOS);
      if (first && window.latencyNanos() > 0) {
        adoptSharedWindow();
      }
    } else if (request.crowd != null) {
      long besideOthers = key.writes() ? WRITES_DELAY_NANOS : READS_DELAY_NANOS;
      // The sender of a forwarded request may serve other partitions.
      boolean alone = !node.hasBystanders() && !request.work.isForwarded();
      setLimit(limit.onAnswer(sample, crowdsRunning, alone ? BUSY_DELAY_NANOS : besideOthers), now);
      if (sample.tookNanos() > Sample.LONG_DELAY_NANOS
          && limit instanceof CrowdLimit.Limiting proven) {
        remember(request.key, recordOf(request), proven);
      }
    }
  }

  /** Overloaded logins of one shard get equal permits. Of two windows, one would starve. */
  private void adoptSharedWindow() {
    for (Gate other : node.limiting) {
      Window theirs = other.overload;
      boolean sibling = other.number != number && other.key.withLogin(key.login()).equals(key);
      overload = sibling && theirs != null && theirs.latencyNanos() > 0 ? theirs : overload;
    }
  }

  private void onTimingOut(long nowNanos, List<QueuedRequest<?>> ready) {
    if (!crowds.isEmpty()) {
      limitCrowds(nowNanos);
    }
    // A small crowd of costly statements can be the cause, so its limit takes effect first.
    boolean crowdsFirst = crowds.areFew() && crowdsRunning > limit.permits();
    if (node.limits.adaptive() && !crowdsFirst && !crowds.dominate(running.intValue() + waiting)) {
      waitedNanos = nowNanos;
      node.limiting.add(this);
      setOverload(
          Window.ofOverload(running.intValue() / Window.FAST_STEP, nowNanos), nowNanos, ready);
    }
  }

  private void limitCrowds(long nowNanos) {
    if (!(limit instanceof CrowdLimit.Limiting)) {
      setLimit(new CrowdLimit.Limiting(nowNanos), nowNanos);
    }
  }

  /** Queues the waiting requests anew, because an overload changes who waits, and the order. */
  private void setOverload(@Nullable Window window, long nowNanos, List<QueuedRequest<?>> ready) {
    overload = window;
    dequeueIf(_ -> true).forEach(request -> startOrQueue(request, nowNanos, ready));
  }

  private List<QueuedRequest<?>> dequeueIf(Predicate<QueuedRequest<?>> test) {
    List<QueuedRequest<?>> found = new ArrayList<>();
    queues.forEach(queue -> found.addAll(queue.removeIf(test)));
    found.forEach(request -> countWaiting(request, -1));
    return found;
  }

  private void startWaiting(long nowNanos, List<QueuedRequest<?>> ready) {
    for (Priority priority : PRIORITIES) {
      FairQueue queue = queues.get(priority.ordinal());
      while (!queue.isEmpty() && hasPermit(priority, nowNanos)) {
        QueuedRequest<?> next = queue.next(nowNanos);
        countWaiting(next, -1);
        if (next.isExpired(nowNanos, expectedNanos())) {
          refuse(next, nowNanos, ready);
        } else {
          start(next, nowNanos, ready);
        }
      }
    }
  }

  /** The expected latency. It is doubled in an overload, where a late answer wastes work. */
  private long expectedNanos() {
    Window window = overload;
    return window == null ? limit.expectedNanos() : 2 * window.latencyNanos();
  }

  /**
   * Refuses expired requests, and ends a limit that is no longer needed.
   *
   * @param passed the requests that the node has passed since its previous tick
   * @param standing gets the partitions whose crowds have a standing queue
   */
  synchronized List<QueuedRequest<?>> tick(long nowNanos, long passed, Set<Long> standing) {
    List<QueuedRequest<?>> ready = new ArrayList<>(0);
    throttled.forEach((partition, known) -> {
      known.onPassed(passed, nowNanos);
      if (overload == null
          && limit instanceof CrowdLimit.Limiting proven
          && known.hasStandingQueue(nowNanos)) {
        remember(partition, known, proven);
        standing.add(partition);
      }
    });
    if (waiting > 0) {
      waitedNanos = nowNanos;
      tickLimits(nowNanos, ready);
      dequeueIf(request -> request.isExpired(nowNanos, 0))
          .forEach(request -> refuse(request, nowNanos, ready));
      startWaiting(nowNanos, ready);
    } else if (nowNanos - waitedNanos > CALM_NANOS && !awaitsAnswers(nowNanos)) {
      open();
    }
    return ready;
  }

  /** A crowd's limit stays while the crowd is in the database, even if no request waits. */
  private boolean awaitsAnswers(long nowNanos) {
    return overload == null
        && switch (limit) {
          case CrowdLimit.Open _ -> false;
          case CrowdLimit.Testing test -> !test.isStalled(nowNanos);
          case CrowdLimit.Limiting proven ->
              crowdsRunning > proven.permits() && (congested || !dryRun);
        };
  }

  private void tickLimits(long nowNanos, List<QueuedRequest<?>> ready) {
    Window window = overload;
    if (window == null) {
      tickCrowdLimit(nowNanos);
    } else if (crowds.dominate(running.intValue() + waiting)) {
      limitCrowds(nowNanos);
      setOverload(null, nowNanos, ready);
    } else {
      window.growIfStalled(nowNanos);
    }
  }

  private void tickCrowdLimit(long nowNanos) {
    if (limit instanceof CrowdLimit.Testing test && test.isStalled(nowNanos)) {
      limit = test.before();
    } else if (limit instanceof CrowdLimit.Limiting(Window window)
        && window.growIfStalled(nowNanos)) {
      // The hanging requests lose their permits, because later ones can take another coordinator.
      stalls++;
      crowdsRunning = 0;
      Arrays.fill(permitted, 0);
    }
  }

  /** Lifts all limits, and forgets that of a crowd which has outgrown it or causes no delay. */
  private void open() {
    if (limit instanceof CrowdLimit.Limiting(Window window)
        && (window.isGrowing() || (!crowds.isEmpty() && window.latencyNanos() > 0 && !congested))) {
      throttled.values().stream()
          .filter(known -> limit.equals(known.limit))
          .forEach(known -> known.limit = null);
    }
    if (!(limit instanceof CrowdLimit.Open)) {
      limit = new CrowdLimit.Open();
    }
    overload = null;
    node.limiting.remove(this);
  }

  synchronized List<ThrottleReport> report(long nowNanos) {
    return throttled.values().stream()
        .flatMap(known -> known.report(key, nowNanos).stream())
        .toList();
  }
}

package dev.weir.node.region.admission;

import static dev.weir.node.region.tier.ThrottleKind.JOBS;

import dev.weir.node.foundation.requests.FrontCache;
import dev.weir.node.region.tier.ThrottleKind;
import dev.weir.node.region.tier.Tier;
import dev.weir.node.region.tier.TierMessage.Limit;
import dev.weir.node.region.tier.TierMessage.Order;
import dev.weir.node.region.tier.TierMessage.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link Throttle} of each request outside a crowd, and reports to the {@link Tier}.
 * Most requests get none. Thread-safe; one thread calls {@link #tick}.
 */
final class Throttles {

  /** A steady request is harmed if it takes this much longer than twice its baseline. */
  private static final long TOLERATED_NANOS = 2_000_000;

  /** A gate stays in the overload throttle for this time after its latest late answer. */
  private static final long LATE_NANOS = 10 * Gate.CALM_NANOS;

  final List<Throttle> all;
  private final NodeTotals node;
  private final Tier tier;
  private final FrontCache<Object, Rate> callers;
  private final LongAdder steadyNanos = new LongAdder();
  private final LongAdder toleratedNanos = new LongAdder();
  private volatile boolean lowPriority;
  private volatile Rate.History history = new Rate.History(0, false);

  /** An earlier late answer no longer counts. This stands still while an overload is throttled. */
  private volatile long lateSinceNanos;

  /** Only {@link #tick} uses these. */
  private long tickNanos;

  private long usedNanos;

  Throttles(NodeTotals node, Tier tier, FrontCache<Object, Rate> callers, long nowNanos) {
    this.all = Stream.of(ThrottleKind.values()).map(kind -> new Throttle(kind, node)).toList();
    this.node = node;
    this.tier = tier;
    this.callers = callers;
    this.lateSinceNanos = nowNanos;
    this.tickNanos = nowNanos;
    this.usedNanos = nowNanos - Gate.CALM_NANOS;
  }

  /** Counts an arriving request, and returns its throttle; null if it goes to the database. */
  @Nullable Throttle choose(QueuedRequest<?> request, long nowNanos) {
    Work<?> work = request.work;
    boolean low = work.hasLowPriority();
    // Forwarding and a failover move an application's requests here at once, which is no job.
    if (!low && !work.isForwarded() && request.priority != Priority.OTHER_REGION) {
      request.senderRate = callers.get(work.sender(), nowNanos);
      request.senderRate.add(history, nowNanos);
      request.baseline.rate.add(history, nowNanos);
    }
    ThrottleKind kind = low ? JOBS : kindOf(request, nowNanos);
    if (kind == null) {
      return null;
    }
    Throttle throttle = all.get(kind.ordinal());
    if (!work.isDryRun()) {
      if (low) {
        lowPriority = true;
      }
      return throttle;
    }
    // A dry run cannot probe, so it counts what would start a probe.
    if (kind == JOBS
        ? tier.order().harmed()
        : request.gate.health.hasTimedOutSince(nowNanos - Gate.CALM_NANOS)) {
      throttle.count(request, nowNanos);
    }
    return null;
  }

  private @Nullable ThrottleKind kindOf(QueuedRequest<?> request, long nowNanos) {
    Gate gate = request.gate;
    boolean late = gate.health.wasLateSince(lateSinceNanos);
    boolean yields = request.yields() && (!request.work.hasPartition() || gate.shard.isDelayed());
    if (!(yields || late) || !node.limits.adaptive()) {
      return null;
    }
    // The retries after a lost link must not throttle a local job.
    ThrottleKind kind = yields && !(late && gate.key.spansRegions()) ? JOBS : overloadOf(gate);
    boolean limits = tier.order().limitOf(kind).fraction() < 1;
    return limits || !node.hotShards.isDraining(gate.key.shard(), nowNanos) ? kind : null;
  }

  private static ThrottleKind overloadOf(Gate gate) {
    return gate.key.spansRegions() ? ThrottleKind.OVERLOAD_ACROSS_REGIONS : ThrottleKind.OVERLOAD;
  }

  /** Learns from the answer to a request outside a crowd. */
  void onAnswer(QueuedRequest<?> request, Sample sample) {
    Gate gate = request.gate;
    if (request.throttle == null
        && !gate.key.dryRun()
        && gate.health.wasLateSince(lateSinceNanos)) {
      // The throttle's own first answers would take another timeout.
      ThrottleKind kind = kindOf(request, sample.endNanos());
      if (kind != null) {
        all.get(kind.ordinal()).onAnswer(request, sample);
      }
    }
    if (gate.key.spansRegions() && sample.isLate()) {
      // It may have waited for a lost link, and so says nothing about the local shard.
      return;
    }
    // A forwarded request may be part of a surge at its sender.
    if (!request.yields() && !request.work.isForwarded() && sample.baselineNanos() > 0) {
      gate.shard.onSteadyAnswer(sample);
      steadyNanos.add(sample.tookNanos());
      toleratedNanos.add(2 * sample.baselineNanos() + TOLERATED_NANOS);
    } else {
      gate.shard.onOtherAnswer(sample);
    }
  }

  /** Whether a throttle needs its ticks on time. */
  boolean areBusy() {
    return all.stream().anyMatch(Throttle::isBusy);
  }

  /** Takes the requests that have passed their gates since the previous tick. */
  List<QueuedRequest<?>> tick(long passed, long nowNanos) {
    usedNanos = passed > 0 || node.waiting() > 0 ? nowNanos : usedNanos;
    boolean used = nowNanos - usedNanos < Gate.CALM_NANOS;
    if (used || areBusy() || tier.order().limitsAny()) {
      tier.report(areBusy(), self -> report(self, nowNanos));
    }
    Order order = tier.order();
    node.delays.follow(order);
    List<QueuedRequest<?>> ready = new ArrayList<>(0);
    boolean job = false;
    boolean overload = false;
    for (Throttle throttle : all) {
      Limit limit = order.limitOf(throttle.kind);
      ready.addAll(throttle.tick(limit, passed, nowNanos));
      job |= limit.fraction() < 1 && throttle.kind == JOBS;
      overload |= limit.fraction() < 1 && throttle.kind != JOBS;
    }
    lateSinceNanos = overload ? lateSinceNanos : nowNanos - LATE_NANOS;
    long grownNanos = used ? Math.min(nowNanos - tickNanos, Gate.CALM_NANOS) : 0;
    history = new Rate.History(history.nanos() + grownNanos, job || node.delays.areCommon());
    tickNanos = nowNanos;
    return ready;
  }

  private Report report(String self, long nowNanos) {
    boolean low = lowPriority;
    lowPriority = false;
    return new Report(
        self,
        all.stream().map(throttle -> throttle.takeLoad(nowNanos)).toList(),
        node.delays.takeLeads(tier.order()),
        steadyNanos.sumThenReset(),
        toleratedNanos.sumThenReset(),
        low);
  }
}

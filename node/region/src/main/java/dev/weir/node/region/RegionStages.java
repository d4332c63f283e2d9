package dev.weir.node.region;

import dev.weir.client.transport.Ground;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Ticker;
import dev.weir.node.database.LocalDatabase;
import dev.weir.node.database.overrides.RegionOverrides;
import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.eventloops.PipelineTimer;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.node.region.admission.AdmissionControl;
import dev.weir.node.region.admission.AdmissionLimits;
import dev.weir.node.region.admission.AdmissionMetrics;
import dev.weir.node.region.admission.InFlightLimit;
import dev.weir.node.region.admission.SharedStage;
import dev.weir.node.region.admission.SharedStages;
import dev.weir.node.region.failover.Clocks;
import dev.weir.node.region.failover.Failover;
import dev.weir.node.region.failover.Failover.FailoverTargets;
import dev.weir.node.region.failover.FailoverMetrics;
import dev.weir.node.region.failover.FailoverSettings;
import dev.weir.node.region.failover.RegionClients;
import dev.weir.node.region.failover.RegionTarget;
import dev.weir.node.region.failover.decision.RegionDecision;
import dev.weir.node.region.ownership.route.HotChannelSettings;
import dev.weir.node.region.ownership.route.HotChannelTracker;
import dev.weir.node.region.ownership.route.HotKeys;
import dev.weir.node.region.ownership.route.NativeRouting;
import dev.weir.node.region.ownership.route.NativeRouting.PeerCalls;
import dev.weir.node.region.ownership.route.OwnerRouting;
import dev.weir.node.region.ownership.route.RoutingMetrics;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The four stages that serve both ports, with their timer and their retry budget: the in-flight
 * limit, owner routing, failover and admission control. The proxy's {@code StatementRouter} and the
 * chat store's {@code RequestPipeline} each put them in order, between stages of their own.
 *
 * <p>No stage blocks or owns a thread. One timer thread drives all timeouts.
 */
public final class RegionStages implements AutoCloseable {

  /**
   * The node's settings.
   *
   * @param region the local region's number in message ids and session tokens
   */
  public record Settings(
      NodeIdentity identity,
      int region,
      AdmissionLimits limits,
      FailoverSettings failover,
      HotChannelSettings hot) {}

  /**
   * What the node knows of its database, its peers and the other regions.
   *
   * @param table the node's current range table
   */
  public record Surroundings(
      LocalDatabase database,
      Supplier<Optional<RangeTable>> table,
      PeerCalls peers,
      RegionClients remotes,
      RegionOverrides overrides,
      RegionDecision decision) {}

  private final Surroundings surroundings;
  private final boolean singleRegion;
  private final HotChannelTracker hotChannels;

  /** Shared by the retries and hedges of all stages, so that they cannot multiply. */
  private final RetryBudget budget;

  private final InFlightLimit inFlightLimit;
  private final OwnerRouting ownerRouting;
  private final Failover failover;
  private final AdmissionControl admission;
  private final Activity activity = new Activity();

  /** Set before the first request. */
  private @Nullable PipelineTimer timer;

  public RegionStages(
      Settings settings, Surroundings surroundings, Ground ground, MeterRegistry registry) {
    NodeId self = settings.identity().node();
    Ticker ticker = ground.ticker();
    this.surroundings = surroundings;
    this.singleRegion = surroundings.remotes().targets().isEmpty();
    this.hotChannels = new HotChannelTracker(settings.hot(), self, surroundings.table(), ticker);
    this.budget = new RetryBudget(settings.failover().retryCredit());

    var metrics = new AdmissionMetrics(registry);
    var random = new Random(ground.random().nextLong());
    this.inFlightLimit = new InFlightLimit(settings.limits().inFlight());
    this.admission =
        new AdmissionControl(
            settings.limits(), new AdmissionControl.Dependencies(ticker, random, metrics));
    metrics.watch(inFlightLimit);
    metrics.watch(admission);

    var routes =
        new RoutingMetrics(registry, hotChannels.clientReads(), hotChannels.databaseReads());
    var hotKeys = new HotKeys(HotKeys.Throttling.by(admission), ticker);
    this.ownerRouting = new OwnerRouting(self, surroundings.table(), routes::routed, hotKeys);
    this.failover = newFailover(settings, new Clocks(ticker, ground.wall()), registry);
  }

  private Failover newFailover(Settings settings, Clocks clocks, MeterRegistry registry) {
    LocalDatabase database = surroundings.database();
    var local =
        new RegionTarget.Local(settings.identity().region(), () -> database.connectedNodes() > 0);
    var targets =
        new FailoverTargets(
            local, settings.region(), database::probe, surroundings.remotes().targets());
    var metrics = new FailoverMetrics(registry, singleRegion);
    var stage =
        new Failover(
            targets,
            settings.failover(),
            surroundings.overrides()::awayPercent,
            surroundings.decision(),
            budget,
            clocks,
            metrics);
    metrics.watch(stage);
    metrics.watch(budget);
    return stage;
  }

  /**
   * Starts the timer. Call it once, before the first request.
   *
   * @param thread {@link #close} shuts it down
   * @param otherTicks the timed work of the node's other stages
   * @param othersHaveWork whether those stages need the next tick on time
   */
  public void start(
      ScheduledExecutorService thread, List<Runnable> otherTicks, BooleanSupplier othersHaveWork) {
    BooleanSupplier hasWork =
        () ->
            othersHaveWork.getAsBoolean()
                || inFlightLimit.hasNativeRequests()
                || admission.hasWork();
    List<Runnable> ticks =
        new ArrayList<>(
            List.of(
                admission::tick,
                failover::tick,
                surroundings.remotes()::tick,
                hotChannels::tick,
                ownerRouting::tick));
    ticks.addAll(otherTicks);
    ticks.add(() -> stayActive(hasWork));
    // Failover counts the requests of all later stages.
    timer =
        PipelineTimer.start(
            thread, ticks, () -> hasWork.getAsBoolean() ? 0 : failover.idleNanos(), activity);
  }

  private void stayActive(BooleanSupplier hasWork) {
    if (failover.suspectsLocal() || hasWork.getAsBoolean()) {
      activity.used();
    }
  }

  /**
   * Call after a native request has entered its stages. A CQL statement wakes the timer only on an
   * idle node, because its timeouts are far longer than the timer's usual sleep.
   */
  public void wakeTimer() {
    activity.used();
    Objects.requireNonNull(timer).used();
  }

  /** Returns the stages as a CQL statement takes them. */
  public SharedStages forStatements() {
    return new SharedStages(
        inFlightLimit, ownerRouting, singleRegion ? SharedStage.NONE : failover, admission);
  }

  /**
   * Returns a handler that passes native requests through owner routing to {@code next}.
   *
   * @param reentry takes the requests whose owner and standby are unreachable
   */
  public RequestHandler routingBefore(RequestHandler next, Supplier<RequestHandler> reentry) {
    return new NativeRouting(
        ownerRouting, next, reentry, surroundings.peers(), budget, inFlightLimit::isExceeded);
  }

  public Surroundings surroundings() {
    return surroundings;
  }

  public boolean isSingleRegion() {
    return singleRegion;
  }

  public InFlightLimit inFlightLimit() {
    return inFlightLimit;
  }

  public Failover failover() {
    return failover;
  }

  public AdmissionControl admission() {
    return admission;
  }

  public RetryBudget budget() {
    return budget;
  }

  public HotChannelTracker hotChannels() {
    return hotChannels;
  }

  public Activity activity() {
    return activity;
  }

  @Override
  public void close() {
    if (timer != null) {
      timer.close();
    }
  }
}

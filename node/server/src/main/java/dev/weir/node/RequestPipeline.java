package dev.weir.node;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.HybridClock;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Ticker;
import dev.weir.node.admission.AdmissionControl;
import dev.weir.node.admission.AdmissionMetrics;
import dev.weir.node.admission.InFlightLimitHandler;
import dev.weir.node.admission.NativeWork;
import dev.weir.node.admission.RequestValidation;
import dev.weir.node.admission.SharedStage;
import dev.weir.node.admission.SharedStages;
import dev.weir.node.admission.ThrottleReport;
import dev.weir.node.coalesce.Coalescer;
import dev.weir.node.coalesce.CrossRegionReads;
import dev.weir.node.coalesce.FlightEvents;
import dev.weir.node.coalesce.FlightMetrics;
import dev.weir.node.coalesce.OwnershipView;
import dev.weir.node.coalesce.TokenStamping;
import dev.weir.node.config.NodeConfig;
import dev.weir.node.config.NodePlatform;
import dev.weir.node.failover.AllRegionsBreaker;
import dev.weir.node.failover.BreakerState;
import dev.weir.node.failover.CatchUpRepair;
import dev.weir.node.failover.Clocks;
import dev.weir.node.failover.Failover;
import dev.weir.node.failover.Failover.FailoverTargets;
import dev.weir.node.failover.FailoverMetrics;
import dev.weir.node.failover.FailoverStatus;
import dev.weir.node.failover.MultiRegionWrites;
import dev.weir.node.failover.RegionClients;
import dev.weir.node.failover.RegionTarget;
import dev.weir.node.failover.decision.RegionDecision;
import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.eventloops.PipelineTimer;
import dev.weir.node.foundation.requests.InFlightSnapshot;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.node.membership.DatabaseIsolationDetector;
import dev.weir.node.membership.HotChannelTracker;
import dev.weir.node.membership.Membership;
import dev.weir.node.ownership.route.HotKeys;
import dev.weir.node.ownership.route.OwnerRouting;
import dev.weir.node.ownership.route.RoutingMetrics;
import dev.weir.node.store.Store;
import dev.weir.node.store.overrides.RegionOverrides;
import dev.weir.node.wiring.AllRegionsAvailability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Everything that a node does with a request of the Java client, from the connection to the
 * database. Start reading here: {@link #buildStages} lists the stages in the order of travel.
 *
 * <p>Each stage is a {@link RequestHandler} that answers a request or calls the next stage.
 * Responses travel back the same way. A request sent to a peer or a remote region enters that
 * node's pipeline at the top.
 *
 * <p>{@code StatementRouter} has the same list for a CQL statement. The stages that serve both
 * ports are in both lists.
 *
 * <p>No stage blocks or owns a thread. Any thread may call {@link #handle}; one timer thread drives
 * all timeouts.
 */
public final class RequestPipeline implements RequestHandler, AutoCloseable {

  /** Each comment says what the stage does, then why it stands before the next one. */
  private List<RequestHandler> buildStages() {
    return link(
        List.of(
            // Refuses oversized messages, before any later stage spends work on them.
            this::validation,
            // Coalesces concurrent reads into one query. The waiting reads do not count as in
            // flight.
            this::coalescing,
            // Both ports. Bounds unanswered requests, also those that routing forwards to peers.
            this::inFlightLimit,
            // Both ports. Forwards to the key's owner, so the stages below run on one node only.
            this::ownerRouting,
            // Fixes a write's durability, before it can reach a region with another default.
            this::multiRegionWrites,
            // Notes channels to repair after an outage, before failover sends their requests away.
            this::catchUpRepair,
            // Both ports. Picks the region, so only requests served here queue for the database.
            this::failover,
            // Both ports. Guards each shard; a cross-region read and its fallback take one permit.
            this::admissionControl,
            // Resolves tokens of remote regions, which would keep a read out of local flights.
            this::crossRegionReads,
            // Coalesces local reads with those that remote regions have sent.
            this::databaseCoalescing),
        // Calls the store. Last, because the session token must be drawn when the query ends.
        tokenStamping());
  }

  /** The longest wait of a cross-region read for all replicas. */
  private static final Duration ALL_REPLICAS_LIMIT = Duration.ofMillis(500);

  private final NodeConfig config;
  private final NodePlatform platform;
  private final Membership membership;
  private final RegionClients remotes;
  private final RegionOverrides overrides;
  private final RegionDecision decision;
  private final HybridClock clock;
  private final Store store;
  private final Ticker ticker;
  private final int region;
  private final boolean singleRegion;
  private final OwnershipView ownership;
  private final HotChannelTracker hotChannels;
  private final AdmissionMetrics admissionMetrics;

  /** Shared by the retries and hedges of all stages, so that they cannot multiply. */
  private final RetryBudget budget;

  private final List<RequestHandler> stages;
  private final Activity activity = new Activity();
  private final PipelineTimer timer;

  public RequestPipeline(
      NodeConfig config,
      NodePlatform platform,
      Membership membership,
      RegionClients remotes,
      RegionOverrides overrides,
      HybridClock clock,
      RegionDecision decision) {
    this.decision = decision;
    this.config = config;
    this.platform = platform;
    this.membership = membership;
    this.remotes = remotes;
    this.overrides = overrides;
    this.clock = clock;
    this.store = platform.store();
    this.ticker = platform.ticker();
    this.region = config.workerRegion();
    this.singleRegion = remotes.targets().isEmpty();
    this.ownership = new OwnershipView(config.identity().node(), membership::table);
    this.hotChannels = new HotChannelTracker(config, membership, ticker);
    this.admissionMetrics = new AdmissionMetrics(platform.registry());
    this.budget = new RetryBudget(config.failover().retryCredit());
    this.stages = buildStages();
    this.timer =
        PipelineTimer.start(platform.thread("weir-flights"), ticks(), this::idleNanos, activity);
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    hotChannels.countClientRead(request, call);
    CompletionStage<Served<A>> answer = stages.getFirst().handle(request, call);
    activity.used();
    timer.used();
    return answer;
  }

  /**
   * Returns the stages that a CQL statement takes. A statement wakes the timer only on an idle
   * node, because its timeouts are far longer than the timer's usual sleep.
   */
  public SharedStages sharedStages() {
    return new SharedStages(
        stage(InFlightLimitHandler.class),
        stage(OwnerRouting.class),
        singleRegion ? SharedStage.NONE : stage(Failover.class),
        stage(AdmissionControl.class));
  }

  private RequestHandler validation(RequestHandler next) {
    return new RequestValidation(next, config.limits(), clock, config.store().clockDrift());
  }

  private RequestHandler coalescing(RequestHandler next) {
    var metrics = new FlightMetrics(platform.registry());
    var stage =
        new Coalescer(
            next, region, ownership, config.flights(), budget, ticker, metrics, !singleRegion);
    metrics.watch(stage);
    return stage;
  }

  private RequestHandler inFlightLimit(RequestHandler next) {
    var stage = new InFlightLimitHandler(next, config.limits().inFlight());
    admissionMetrics.watch(stage);
    return stage;
  }

  private RequestHandler ownerRouting(RequestHandler next) {
    var metrics =
        new RoutingMetrics(
            platform.registry(), hotChannels.clientReads(), hotChannels.databaseReads());
    return new OwnerRouting(
        ownership.self(),
        next,
        () -> stage(InFlightLimitHandler.class).reentryAt(stage(Coalescer.class)),
        membership::sendToPeer,
        membership::table,
        metrics::routed,
        budget,
        () -> stage(InFlightLimitHandler.class).isExceeded(),
        new HotKeys(HotKeys.Throttling.by(() -> stage(AdmissionControl.class)), ticker));
  }

  private RequestHandler multiRegionWrites(RequestHandler next) {
    return new MultiRegionWrites(
        next, region, remotes.others(), overrides::lost, config.store().durability());
  }

  private RequestHandler catchUpRepair(RequestHandler next) {
    var database =
        new CatchUpRepair.LocalDatabase(
            store, () -> localBreaker() == BreakerState.CLOSED, store::spansRegions);
    return new CatchUpRepair(next, database, new Clocks(ticker, platform.wall()));
  }

  private RequestHandler failover(RequestHandler next) {
    var metrics = new FailoverMetrics(platform.registry(), singleRegion);
    var local =
        new RegionTarget.Local(config.identity().region(), next, () -> store.connectedNodes() > 0);
    var targets = new FailoverTargets(local, region, store::probe, remotes.targets());
    var clocks = new Clocks(ticker, platform.wall());
    var stage =
        new Failover(
            targets, config.failover(), overrides::awayPercent, decision, budget, clocks, metrics);
    metrics.watch(stage);
    metrics.watch(budget);
    return stage;
  }

  private RequestHandler admissionControl(RequestHandler next) {
    var random = new Random(platform.random().nextLong());
    var dependencies = new AdmissionControl.Dependencies(ticker, random, admissionMetrics);
    var placement = new NativeWork.Placement(region, store::shardOf);
    var stage = new AdmissionControl(next, placement, config.limits(), dependencies);
    admissionMetrics.watch(stage);
    return stage;
  }

  private RequestHandler crossRegionReads(RequestHandler next) {
    var gate = new AllRegionsAvailability(store, new AllRegionsBreaker(ALL_REPLICAS_LIMIT, ticker));
    return new CrossRegionReads(
        next, region, gate, config.flights().channels(), ALL_REPLICAS_LIMIT, ticker);
  }

  /**
   * Reads sent by remote regions skip the first coalescing stage, whose flights may fail over to
   * those regions. The flights of this stage stay local, so any read may join them.
   */
  private RequestHandler databaseCoalescing(RequestHandler next) {
    if (singleRegion) {
      return next;
    }
    var noHedges = new RetryBudget(0);
    return new Coalescer(
        next, region, ownership, config.flights(), noHedges, ticker, FlightEvents.NONE, false);
  }

  private RequestHandler tokenStamping() {
    long incarnation = platform.random().nextLong();
    return new TokenStamping(
        store,
        region,
        incarnation,
        clock::nextMicros,
        store::consistency,
        ownership,
        hotChannels::countDatabaseRead);
  }

  /** Creates the stages back to front, because each needs its successor. */
  private static List<RequestHandler> link(
      List<UnaryOperator<RequestHandler>> factories, RequestHandler last) {
    List<RequestHandler> linked = new ArrayList<>(List.of(last));
    for (UnaryOperator<RequestHandler> factory : factories.reversed()) {
      linked.addFirst(factory.apply(linked.getFirst()));
    }
    return List.copyOf(linked);
  }

  /** The first stage of this type. */
  private <T extends RequestHandler> T stage(Class<T> type) {
    for (RequestHandler stage : stages) {
      if (type.isInstance(stage)) {
        return type.cast(stage);
      }
    }
    throw new IllegalStateException("the pipeline has no " + type.getSimpleName());
  }

  private List<Runnable> ticks() {
    Duration slowCall = config.failover().slowCall();
    List<Runnable> ticks = new ArrayList<>();
    ticks.add(stage(AdmissionControl.class)::tick);
    ticks.add(stage(Failover.class)::tick);
    ticks.add(stage(CatchUpRepair.class)::tick);
    ticks.add(remotes::tick);
    ticks.add(hotChannels::tick);
    ticks.add(stage(OwnerRouting.class)::tick);
    ticks.add(
        new DatabaseIsolationDetector(stage(Failover.class), membership, slowCall, ticker)::tick);
    for (RequestHandler stage : stages) {
      if (stage instanceof Coalescer coalescer) {
        ticks.add(coalescer::tick);
      }
    }
    ticks.add(stage(CrossRegionReads.class)::tick);
    ticks.add(this::stayActive);
    return ticks;
  }

  /**
   * A node with remote regions is never idle, because its first request relies on the breaker to
   * pick a region.
   */
  private void stayActive() {
    if (!singleRegion || stage(Failover.class).suspectsLocal() || hasWork()) {
      activity.used();
    }
  }

  /** Returns 0 while a stage has work. Failover counts the requests of all later stages. */
  private long idleNanos() {
    return hasWork() ? 0 : stage(Failover.class).idleNanos();
  }

  private boolean hasWork() {
    for (RequestHandler stage : stages) {
      if (stage instanceof Coalescer coalescer && !coalescer.isIdle()) {
        return true;
      }
    }
    return stage(InFlightLimitHandler.class).hasNativeRequests()
        || stage(AdmissionControl.class).waiting() > 0
        || !stage(CatchUpRepair.class).isIdle();
  }

  public Activity activity() {
    return activity;
  }

  private BreakerState localBreaker() {
    return stage(Failover.class).localState();
  }

  public FailoverStatus failoverStatus() {
    return stage(Failover.class).status();
  }

  public List<ThrottleReport> throttleReports() {
    return stage(AdmissionControl.class).throttleReports();
  }

  public BooleanSupplier watchDelays() {
    return stage(AdmissionControl.class).watchDelays();
  }

  public RetryBudget budget() {
    return budget;
  }

  public HotChannelTracker hotChannels() {
    return hotChannels;
  }

  public InFlightSnapshot inFlight(int connections) {
    Coalescer coalescer = stage(Coalescer.class);
    AdmissionControl admission = stage(AdmissionControl.class);
    return new InFlightSnapshot(
        connections,
        coalescer.waiters(),
        coalescer.flights(),
        coalescer.fullest(),
        stage(InFlightLimitHandler.class).count(),
        stage(Failover.class).inFlight(),
        admission.count());
  }

  /** Requests in flight at the database or queued for an overloaded shard. */
  public long atDatabase() {
    return stage(AdmissionControl.class).wantedPermits();
  }

  /** The concurrency that the database is estimated to take. */
  public long databaseLimit() {
    return stage(AdmissionControl.class).limit();
  }

  @Override
  public void close() {
    timer.close();
  }
}

package dev.weir.node.chat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.transport.Ground;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.node.chat.coalesce.Coalescer;
import dev.weir.node.chat.coalesce.CrossRegionReads;
import dev.weir.node.chat.coalesce.FlightEvents;
import dev.weir.node.chat.coalesce.FlightMetrics;
import dev.weir.node.chat.coalesce.FlightSettings;
import dev.weir.node.chat.coalesce.OwnershipView;
import dev.weir.node.chat.coalesce.TokenStamping;
import dev.weir.node.chat.regions.AllRegionsAvailability;
import dev.weir.node.chat.regions.AllRegionsBreaker;
import dev.weir.node.chat.regions.CatchUpRepair;
import dev.weir.node.chat.regions.MultiRegionWrites;
import dev.weir.node.chat.store.Store;
import dev.weir.node.chat.store.StoreSettings;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.node.region.RegionStages;
import dev.weir.node.region.admission.NativeWork;
import dev.weir.node.region.failover.BreakerState;
import dev.weir.node.region.failover.Clocks;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Everything that a node does with a request of the Java client, from the connection to the
 * database. Start reading here: {@link #buildStages} lists the stages in the order of travel.
 *
 * <p>Each stage is a {@link RequestHandler} that answers a request or calls the next stage.
 * Responses travel back the same way. A request sent to a peer or a remote region enters that
 * node's pipeline at the top.
 *
 * <p>{@code StatementRouter} has the same list for a CQL statement. The {@link RegionStages} serve
 * both ports, and are in both lists.
 *
 * <p>No stage blocks or owns a thread. Any thread may call {@link #handle}.
 */
public final class RequestPipeline implements RequestHandler {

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
            shared.inFlightLimit()::before,
            // Both ports. Forwards to the key's owner, so the stages below run on one node only.
            this::ownerRouting,
            // Fixes a write's durability, before it can reach a region with another default.
            this::multiRegionWrites,
            // Notes channels to repair after an outage, before failover sends their requests away.
            this::catchUpRepair,
            // Both ports. Picks the region, so only requests served here queue for the database.
            shared.failover()::before,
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

  /** The node's settings. */
  public record Settings(
      RegionStages.Settings shared, FlightSettings flights, StoreSettings store) {}

  private final Settings settings;
  private final RegionStages shared;
  private final Store store;
  private final HybridClock clock;
  private final Ground ground;
  private final MeterRegistry registry;
  private final int region;
  private final OwnershipView ownership;
  private final List<RequestHandler> stages;

  public RequestPipeline(
      Settings settings,
      RegionStages shared,
      Store store,
      HybridClock clock,
      Ground ground,
      MeterRegistry registry) {
    this.settings = settings;
    this.shared = shared;
    this.store = store;
    this.clock = clock;
    this.ground = ground;
    this.registry = registry;
    this.region = settings.shared().region();
    this.ownership =
        new OwnershipView(settings.shared().identity().node(), shared.surroundings().table());
    this.stages = buildStages();
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    shared.hotChannels().countClientRead(request, call);
    CompletionStage<Served<A>> answer = stages.getFirst().handle(request, call);
    shared.wakeTimer();
    return answer;
  }

  private RequestHandler validation(RequestHandler next) {
    return new RequestValidation(
        next, settings.shared().limits(), clock, settings.store().clockDrift());
  }

  private RequestHandler coalescing(RequestHandler next) {
    var metrics = new FlightMetrics(registry);
    var stage =
        new Coalescer(
            next,
            region,
            ownership,
            settings.flights(),
            shared.budget(),
            ground.ticker(),
            metrics,
            !shared.isSingleRegion());
    metrics.watch(stage);
    return stage;
  }

  private RequestHandler ownerRouting(RequestHandler next) {
    return shared.routingBefore(next, () -> shared.inFlightLimit().reentryAt(coalescer()));
  }

  private RequestHandler multiRegionWrites(RequestHandler next) {
    RegionStages.Surroundings around = shared.surroundings();
    return new MultiRegionWrites(
        next,
        region,
        around.remotes().others(),
        around.overrides()::lost,
        settings.store().durability());
  }

  private RequestHandler catchUpRepair(RequestHandler next) {
    var database =
        new CatchUpRepair.LocalDatabase(
            store,
            () -> shared.failover().localState() == BreakerState.CLOSED,
            store::spansRegions);
    return new CatchUpRepair(next, database, new Clocks(ground.ticker(), ground.wall()));
  }

  private RequestHandler admissionControl(RequestHandler next) {
    return shared.admission().before(next, new NativeWork.Placement(region, store::shardOf));
  }

  private RequestHandler crossRegionReads(RequestHandler next) {
    var gate =
        new AllRegionsAvailability(
            store, new AllRegionsBreaker(ALL_REPLICAS_LIMIT, ground.ticker()));
    return new CrossRegionReads(
        next, region, gate, settings.flights().channels(), ALL_REPLICAS_LIMIT, ground.ticker());
  }

  /**
   * Reads sent by remote regions skip the first coalescing stage, whose flights may fail over to
   * those regions. The flights of this stage stay local, so any read may join them.
   */
  private RequestHandler databaseCoalescing(RequestHandler next) {
    if (shared.isSingleRegion()) {
      return next;
    }
    var noHedges = new RetryBudget(0);
    return new Coalescer(
        next,
        region,
        ownership,
        settings.flights(),
        noHedges,
        ground.ticker(),
        FlightEvents.NONE,
        false);
  }

  private RequestHandler tokenStamping() {
    long incarnation = ground.random().nextLong();
    return new TokenStamping(
        store,
        region,
        incarnation,
        clock::nextMicros,
        store::consistency,
        ownership,
        shared.hotChannels()::countDatabaseRead);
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

  /** Returns the stage that coalesces the clients' reads. */
  public Coalescer coalescer() {
    return stages(Coalescer.class).findFirst().orElseThrow();
  }

  private <T> Stream<T> stages(Class<T> type) {
    return stages.stream().filter(type::isInstance).map(type::cast);
  }

  /** Returns the timed work of the pipeline's own stages. */
  public List<Runnable> ticks() {
    List<Runnable> ticks = new ArrayList<>();
    stages(CatchUpRepair.class).forEach(stage -> ticks.add(stage::tick));
    stages(Coalescer.class).forEach(stage -> ticks.add(stage::tick));
    stages(CrossRegionReads.class).forEach(stage -> ticks.add(stage::tick));
    return ticks;
  }

  /** Whether one of the pipeline's own stages needs the next tick on time. */
  public boolean hasWork() {
    return !stages(Coalescer.class).allMatch(Coalescer::isIdle)
        || !stages(CatchUpRepair.class).allMatch(CatchUpRepair::isIdle);
  }
}

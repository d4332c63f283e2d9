package dev.weir.node;

import dev.weir.messages.RequestHandler;
import dev.weir.messages.Ticker;
import dev.weir.node.admission.AdmissionControl;
import dev.weir.node.admission.AdmissionMetrics;
import dev.weir.node.admission.InFlightLimitHandler;
import dev.weir.node.admission.RequestValidation;
import dev.weir.node.budget.RetryBudget;
import dev.weir.node.coalesce.Coalescer;
import dev.weir.node.coalesce.CrossRegionBypass;
import dev.weir.node.coalesce.CrossRegionReads;
import dev.weir.node.coalesce.FlightEvents;
import dev.weir.node.coalesce.FlightMetrics;
import dev.weir.node.coalesce.OwnershipView;
import dev.weir.node.coalesce.TokenStamping;
import dev.weir.node.failover.AllRegionsBreaker;
import dev.weir.node.failover.BreakerState;
import dev.weir.node.failover.CatchUpRepair;
import dev.weir.node.failover.Clocks;
import dev.weir.node.failover.Failover;
import dev.weir.node.failover.Failover.FailoverTargets;
import dev.weir.node.failover.FailoverMetrics;
import dev.weir.node.failover.FailoverStatus;
import dev.weir.node.failover.MultiRegionWrites;
import dev.weir.node.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rooms that a request passes, from the door to the database.
 *
 * <pre>
 *   admitted ─► counted ─► coalesced ─► bounded ─► routed ─► durable ─► failover
 *   (too       (clients)  (waits for   (work in     │      (all regions?)  │  │
 *   large?)                others?)    flight)      └─► another node       │  └─► another
 *                                                                          ▼      region
 *   store ◄─ origin ◄─ counted ◄─ coalesced, also with those ◄─ other ◄─ limited
 *           (tokens)  (database)  whom another region sent     regions   (waits for its turn at
 *                                                   (what was seen there) the database?)
 * </pre>
 *
 * <p>Reads are gathered twice: at the door those of this region, however they will be answered; and
 * before the database those and the ones that other regions sent. One room would not do: here a
 * read may wait for another region, and one that came from there would then wait for itself. A node
 * that knows no other region sends nobody there, and gathers all at the door.
 */
final class RequestPipeline implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(RequestPipeline.class);

  /** How late a waiter may hear that its time is over. */
  private static final long SWEEP_MILLIS = 20;

  /** What a read for somebody who was in another region may take longer than others. */
  private static final Duration EVERYWHERE_LIMIT = Duration.ofMillis(500);

  private final RequestHandler door;
  private final Coalescer coalescer;
  private final InFlightLimitHandler work;
  private final Failover failover;
  private final AdmissionControl database;

  /** Of second attempts: of flights, regions and hedges together. */
  private final RetryBudget budget;

  private final ScheduledExecutorService sweeper;

  private RequestPipeline(
      RequestHandler door,
      Coalescer coalescer,
      InFlightLimitHandler work,
      Failover failover,
      AdmissionControl database,
      RetryBudget budget,
      ScheduledExecutorService sweeper) {
    this.door = door;
    this.coalescer = coalescer;
    this.work = work;
    this.failover = failover;
    this.database = database;
    this.budget = budget;
    this.sweeper = sweeper;
  }

  private void tick(List<Runnable> timed) {
    var _ =
        sweeper.scheduleWithFixedDelay(
            () -> timed.forEach(RequestPipeline::sweep),
            SWEEP_MILLIS,
            SWEEP_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /** A defect that is met once must not end the sweeping for ever. */
  private static void sweep(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      log.error("waiters could not be looked after", e);
    }
  }

  /** Puts the rooms of a node in a row. */
  static RequestPipeline of(NodeConfig config, PipelineDependencies pipelineDependencies) {
    Ticker ticker = pipelineDependencies.ticker();
    FlightMetrics meter = new FlightMetrics(pipelineDependencies.registry());
    OwnershipView ownership =
        new OwnershipView(config.identity().node(), pipelineDependencies.membership()::table);
    RetryBudget budget = new RetryBudget(config.failover().retryCredit());
    int region = config.workerRegion();
    RequestHandler database = database(config, pipelineDependencies, ownership);
    boolean alone = pipelineDependencies.regionClients().targets().isEmpty();
    Coalescer home = shared(database, config, ownership, ticker);
    CrossRegionReads everywhere = everywhere(alone ? database : home, config, pipelineDependencies);
    AdmissionControl limited = limited(everywhere, config, pipelineDependencies);
    Failover failover = failover(config, pipelineDependencies, limited, budget);
    CatchUpRepair repair = repair(failover, pipelineDependencies);
    RequestHandler durable =
        new MultiRegionWrites(
            repair,
            region,
            pipelineDependencies.regionClients().others(),
            pipelineDependencies.orders()::lost,
            config.store().durability());
    AtomicReference<RequestHandler> back = new AtomicReference<>(durable);
    InFlightLimitHandler work =
        new InFlightLimitHandler(
            pipelineDependencies.membership().route(durable, back::get, budget),
            config.limits().inFlight());
    Coalescer coalescer =
        new Coalescer(work, region, ownership, config.flights(), budget, ticker, meter);
    RequestHandler door = alone ? coalescer : new CrossRegionBypass(coalescer, work);
    back.set(work.reentryAt(door));
    meter.watch(coalescer);
    new AdmissionMetrics(pipelineDependencies.registry()).watch(work);
    RequestHandler admission =
        new RequestValidation(
            pipelineDependencies.membership().countClients(door),
            config.limits(),
            pipelineDependencies.clock(),
            config.store().clockDrift());
    RequestPipeline requestPipeline =
        new RequestPipeline(
            admission,
            coalescer,
            work,
            failover,
            limited,
            budget,
            pipelineDependencies.nodePlatform().thread("weir-flights"));
    requestPipeline.tick(
        List.of(
            limited::tick,
            failover::tick,
            repair::tick,
            pipelineDependencies.regionClients()::tick,
            pipelineDependencies.membership()::tick,
            new DatabaseIsolationDetector(
                    failover::localState,
                    pipelineDependencies.membership(),
                    config.failover().slowCall(),
                    ticker)
                ::tick,
            coalescer::tick,
            home::tick,
            everywhere::tick));
    return requestPipeline;
  }

  /** Where reads of this region meet those that other regions sent. */
  private static Coalescer shared(
      RequestHandler database, NodeConfig config, OwnershipView ownership, Ticker ticker) {
    return new Coalescer(
        database,
        config.workerRegion(),
        ownership,
        config.flights(),
        new RetryBudget(0),
        ticker,
        FlightEvents.NONE);
  }

  /** From where a query of its own is certain, to the database. */
  private static RequestHandler database(
      NodeConfig config, PipelineDependencies pipelineDependencies, OwnershipView ownership) {
    Store store = pipelineDependencies.store();
    TokenStamping tokenStamping =
        new TokenStamping(
            store,
            config.workerRegion(),
            pipelineDependencies.nodePlatform().random().nextLong(),
            pipelineDependencies.clock()::nextMicros,
            store::consistency,
            ownership);
    return pipelineDependencies.membership().countDatabase(tokenStamping);
  }

  /** Gives the database what it can take; the others wait. */
  private static AdmissionControl limited(
      RequestHandler database, NodeConfig config, PipelineDependencies pipelineDependencies) {
    AdmissionMetrics meter = new AdmissionMetrics(pipelineDependencies.registry());
    AdmissionControl limited =
        new AdmissionControl(
            database,
            config.workerRegion(),
            config.limits(),
            config.store().connection().requestTimeout(),
            new AdmissionControl.Dependencies(
                pipelineDependencies.ticker(),
                new Random(pipelineDependencies.nodePlatform().random().nextLong()),
                meter));
    meter.watch(limited);
    return limited;
  }

  /** For those who have seen another region. */
  private static CrossRegionReads everywhere(
      RequestHandler here, NodeConfig config, PipelineDependencies pipelineDependencies) {
    Ticker ticker = pipelineDependencies.ticker();
    return new CrossRegionReads(
        here,
        config.workerRegion(),
        new AllRegionsAvailability(
            pipelineDependencies.store(), new AllRegionsBreaker(EVERYWHERE_LIMIT, ticker)),
        config.flights().channels(),
        EVERYWHERE_LIMIT,
        ticker);
  }

  private static Failover failover(
      NodeConfig config,
      PipelineDependencies pipelineDependencies,
      RequestHandler home,
      RetryBudget budget) {
    Store store = pipelineDependencies.store();
    FailoverMetrics meter =
        new FailoverMetrics(
            pipelineDependencies.registry(),
            pipelineDependencies.regionClients().targets().isEmpty());
    Failover failover =
        new Failover(
            new FailoverTargets(
                new LocalRegionHandler(
                    config.identity().region(), home, () -> store.connectedNodes() > 0),
                config.workerRegion(),
                store::probe,
                pipelineDependencies.regionClients().targets()),
            config.failover(),
            pipelineDependencies.orders()::awayShare,
            budget,
            new Clocks(pipelineDependencies.ticker(), pipelineDependencies.nodePlatform().wall()),
            meter);
    meter.watch(failover);
    meter.watch(budget);
    return failover;
  }

  private static CatchUpRepair repair(
      Failover failover, PipelineDependencies pipelineDependencies) {
    Store store = pipelineDependencies.store();
    return new CatchUpRepair(
        failover,
        new CatchUpRepair.LocalDatabase(
            store, () -> failover.localState() == BreakerState.CLOSED, store::spansRegions),
        new Clocks(pipelineDependencies.ticker(), pipelineDependencies.nodePlatform().wall()));
  }

  /** Which region serves, and why. */
  FailoverStatus failover() {
    return failover.status();
  }

  /** What is tried again, and may be. */
  RetryBudget budget() {
    return budget;
  }

  /** How much is under way, with so many connections. */
  InFlightSnapshot underWay(int connections) {
    return new InFlightSnapshot(
        connections,
        coalescer.waiters(),
        coalescer.flights(),
        coalescer.fullest(),
        work.count(),
        failover.inFlight(),
        database.count(),
        database.limit());
  }

  /** Requests at the database, and those that wait for it. */
  long atDatabase() {
    return (long) database.count() + database.waiting();
  }

  /** Requests that the database is given at once, as the node has learned. */
  long databaseLimit() {
    return database.limit();
  }

  /** The first one. */
  RequestHandler door() {
    return door;
  }

  @Override
  public void close() {
    sweeper.shutdownNow();
  }
}

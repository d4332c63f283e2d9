package dev.weir.node;

import dev.weir.messages.Room;
import dev.weir.messages.Ticker;
import dev.weir.node.admission.Admission;
import dev.weir.node.admission.DatabaseWork;
import dev.weir.node.admission.InFlight;
import dev.weir.node.budget.RetryBudget;
import dev.weir.node.coalesce.Coalescer;
import dev.weir.node.coalesce.FlightEvents;
import dev.weir.node.coalesce.Origin;
import dev.weir.node.coalesce.OtherRegions;
import dev.weir.node.coalesce.Visitors;
import dev.weir.node.coalesce.Whereabouts;
import dev.weir.node.failover.AllRegions;
import dev.weir.node.failover.BreakerState;
import dev.weir.node.failover.CatchUpRepair;
import dev.weir.node.failover.Clocks;
import dev.weir.node.failover.EveryRegion;
import dev.weir.node.failover.Failover;
import dev.weir.node.failover.FailoverStatus;
import dev.weir.node.failover.Regions;
import dev.weir.node.store.Store;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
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
final class Rooms implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Rooms.class);

  /** How late a waiter may hear that its time is over. */
  private static final long SWEEP_MILLIS = 20;

  /** What a read for somebody who was in another region may take longer than others. */
  private static final Duration EVERYWHERE_LIMIT = Duration.ofMillis(500);

  private final Room door;
  private final Coalescer coalescer;
  private final InFlight work;
  private final Failover failover;
  private final DatabaseWork database;

  /** Of second attempts: of flights, regions and hedges together. */
  private final RetryBudget budget;

  private final ScheduledExecutorService sweeper;

  private Rooms(
      Room door,
      Coalescer coalescer,
      InFlight work,
      Failover failover,
      DatabaseWork database,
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

  private void keepTime(List<Runnable> timed) {
    var _ =
        sweeper.scheduleWithFixedDelay(
            () -> timed.forEach(Rooms::sweep), SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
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
  static Rooms of(NodeConfig config, Parts parts) {
    Ticker ticker = parts.ticker();
    FlightMeter meter = new FlightMeter(parts.registry());
    Whereabouts whereabouts = new Whereabouts(config.identity().node(), parts.membership()::table);
    RetryBudget budget = new RetryBudget(config.failover().retryCredit());
    int region = config.workerRegion();
    Room database = database(config, parts, whereabouts);
    boolean alone = parts.links().targets().isEmpty();
    Coalescer home = shared(database, config, whereabouts, ticker);
    OtherRegions everywhere = everywhere(alone ? database : home, config, parts);
    DatabaseWork limited = limited(everywhere, config, parts);
    Failover failover = failover(config, parts, limited, budget);
    CatchUpRepair repair = repair(failover, parts);
    Room durable =
        new EveryRegion(
            repair,
            region,
            parts.links().others(),
            parts.orders()::lost,
            config.store().durability());
    AtomicReference<Room> back = new AtomicReference<>(durable);
    InFlight work =
        new InFlight(
            parts.membership().route(durable, back::get, budget), config.limits().inFlight());
    Coalescer coalescer =
        new Coalescer(work, region, whereabouts, config.flights(), budget, ticker, meter);
    Room door = alone ? coalescer : new Visitors(coalescer, work);
    back.set(work.backTo(door));
    meter.watch(coalescer);
    watch(work, budget, parts.registry());
    Room admission =
        new Admission(
            parts.membership().countClients(door),
            config.limits(),
            parts.clock(),
            config.store().clockDrift());
    Rooms rooms =
        new Rooms(
            admission,
            coalescer,
            work,
            failover,
            limited,
            budget,
            parts.footing().thread("weir-flights"));
    rooms.keepTime(
        List.of(
            limited::keepTime,
            failover::keepTime,
            repair::keepTime,
            parts.links()::keepTime,
            parts.membership()::keepTime,
            new HomeWatch(failover::home, parts.membership(), config.failover().slowCall(), ticker)
                ::keepTime,
            coalescer::takeOver,
            home::takeOver,
            everywhere::keepTime));
    return rooms;
  }

  /** Where reads of this region meet those that other regions sent. */
  private static Coalescer shared(
      Room database, NodeConfig config, Whereabouts whereabouts, Ticker ticker) {
    return new Coalescer(
        database,
        config.workerRegion(),
        whereabouts,
        config.flights(),
        new RetryBudget(0),
        ticker,
        FlightEvents.NONE);
  }

  private static void watch(InFlight work, RetryBudget budget, MeterRegistry registry) {
    Gauge.builder("weir.failover.budget", budget, RetryBudget::left)
        .description("Second attempts and hedges that may be made now")
        .register(registry);
    Gauge.builder("weir.requests.in.flight", work, InFlight::count)
        .description("Requests sent to the database or to another node and not answered yet")
        .register(registry);
  }

  /** From where a query of its own is certain, to the database. */
  private static Room database(NodeConfig config, Parts parts, Whereabouts whereabouts) {
    Store store = parts.store();
    Origin origin =
        new Origin(
            store,
            config.workerRegion(),
            parts.footing().random().nextLong(),
            parts.clock()::nextMicros,
            store::consistency,
            whereabouts);
    return parts.membership().countDatabase(origin);
  }

  /** Gives the database what it can take; the others wait. */
  private static DatabaseWork limited(Room database, NodeConfig config, Parts parts) {
    WorkMeter meter = new WorkMeter(parts.registry());
    DatabaseWork limited =
        new DatabaseWork(
            database,
            config.workerRegion(),
            config.limits(),
            config.store().connection().requestTimeout(),
            new DatabaseWork.Means(
                parts.ticker(), new Random(parts.footing().random().nextLong()), meter));
    meter.watch(limited);
    return limited;
  }

  /** For those who have seen another region. */
  private static OtherRegions everywhere(Room here, NodeConfig config, Parts parts) {
    Ticker ticker = parts.ticker();
    return new OtherRegions(
        here,
        config.workerRegion(),
        new Replicas(parts.store(), new AllRegions(EVERYWHERE_LIMIT, ticker)),
        config.flights().channels(),
        EVERYWHERE_LIMIT,
        ticker);
  }

  private static Failover failover(NodeConfig config, Parts parts, Room home, RetryBudget budget) {
    Store store = parts.store();
    FailoverMeter meter = new FailoverMeter(parts.registry(), parts.links().targets().isEmpty());
    Failover failover =
        new Failover(
            new Regions(
                new HomeTarget(config.identity().region(), home, () -> store.connectedNodes() > 0),
                config.workerRegion(),
                store::probe,
                parts.links().targets()),
            config.failover(),
            parts.orders()::awayShare,
            budget,
            new Clocks(parts.ticker(), parts.footing().wall()),
            meter);
    meter.watch(failover);
    return failover;
  }

  private static CatchUpRepair repair(Failover failover, Parts parts) {
    Store store = parts.store();
    return new CatchUpRepair(
        failover,
        new CatchUpRepair.HomeDatabase(
            store, () -> failover.home() == BreakerState.CLOSED, store::spansRegions),
        new Clocks(parts.ticker(), parts.footing().wall()));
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
  UnderWay underWay(int connections) {
    return new UnderWay(
        connections,
        coalescer.waiters(),
        coalescer.flights(),
        coalescer.fullest(),
        work.count(),
        failover.underWay(),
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
  Room door() {
    return door;
  }

  @Override
  public void close() {
    sweeper.shutdownNow();
  }
}

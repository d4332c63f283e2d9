package dev.weir.node;

import dev.weir.messages.Deadline;
import dev.weir.messages.HybridClock;
import dev.weir.messages.Room;
import dev.weir.messages.WorkerGrant;
import dev.weir.messages.WorkerLease;
import dev.weir.node.admin.Check;
import dev.weir.node.admin.RequestTimes;
import dev.weir.node.auth.Protection;
import dev.weir.node.budget.RetryBudget;
import dev.weir.node.failover.FailoverStatus;
import dev.weir.node.overrides.OrderBook;
import dev.weir.node.ownership.OwnershipStatus;
import dev.weir.node.server.Door;
import dev.weir.node.server.Services;
import dev.weir.node.store.DatabaseTls;
import dev.weir.node.store.WorkerLeases;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.RangeTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic of a node: request pipeline, membership and connection handling. All threads, sockets,
 * clocks and randomness come from the {@link Footing}, so the simulator can run it.
 *
 * <pre>
 *   start:  membership ─► region clients ─► overrides ─► pipeline ─► lease request ─► acceptor
 *   stop:   in reverse
 * </pre>
 *
 * <p>Call {@link #start} and {@link #close} from one thread; the rest is thread-safe. Only {@link
 * #close} blocks, while it waits for the platform's threads.
 */
public final class NodeCore implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(NodeCore.class);

  private final NodeConfig config;
  private final Footing footing;

  /** The parts to close, last started first. */
  private final Deque<AutoCloseable> started = new ArrayDeque<>();

  private final ClockWatch clocks;
  private final Membership membership;
  private final Links links;
  private final OrderBook orders;
  private final Rooms rooms;
  private final RequestTimes times;
  private final Protection protection;
  private final Door door;
  private final NodeNames names;

  private NodeCore(NodeConfig config, Footing footing) {
    this.config = config;
    this.footing = footing;
    try {
      HybridClock clock = new HybridClock(footing.wall());
      this.clocks = new ClockWatch(config.store().clockDrift());
      this.membership = keep(Membership.on(config, footing));
      this.links = keep(Links.start(config.regions(), footing.ground()));
      this.orders =
          keep(
              OrderBook.open(
                  config.identity().region(),
                  footing.orders(),
                  footing.wall(),
                  footing.thread("weir-orders")));
      this.rooms = keep(Rooms.of(config, new Parts(footing, membership, links, orders, clock)));
      this.times = new RequestTimes(footing.registry());
      this.protection = protection();
      ScheduledExecutorService scheduler = footing.thread("weir-lease");
      keep(scheduler::shutdownNow);
      WorkerLeases numbers = numbers();
      Leases leases = new Leases(numbers, scheduler, footing.ticker(), footing.registry());
      this.names =
          new NodeNames(
              footing,
              new OwnNumber(numbers, links, leases),
              scheduler,
              config.store().clockDrift());
      this.door =
          new Door(
              config.server(),
              config.identity(),
              new Services(
                  rooms.door(),
                  clocks.naming(names),
                  clocks.leasing(leases),
                  membership::spread,
                  orders::awayShare,
                  times::add),
              protection.guard(),
              clock,
              footing.ticker());
      door.bindTo(footing.registry());
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Starts the core. It serves connections at once, but owns no range until {@link #announce}. */
  public static NodeCore start(NodeConfig config, Footing footing) {
    return new NodeCore(config, footing);
  }

  private Protection protection() {
    Protection some = config.security().protection(footing.wall());
    Optional<DatabaseTls> database = config.store().connection().tls();
    if (some.tls().isPresent() || database.isPresent()) {
      ScheduledExecutorService thread = footing.thread("weir-keys");
      keep(thread::shutdownNow);
      some.tls()
          .ifPresent(tls -> {
            KeyWatch.start(some, thread);
            KeyWatch.bindTo(footing.registry(), tls, footing.wall());
          });
      database.ifPresent(encryption -> KeyWatch.start(encryption.tls(), thread));
    }
    return some;
  }

  private WorkerLeases numbers() {
    return new WorkerLeases(
        footing.leases(),
        config.workerRegion(),
        WorkerLeases.life(config.store().clockDrift()),
        footing.wall(),
        footing.ticker());
  }

  /**
   * Leases this node's own worker number from the local region, or else from a remote one. Only
   * this lease crosses regions, so lease requests cannot loop.
   */
  private record OwnNumber(WorkerLeases numbers, Links links, Leases leases)
      implements NodeLease.Source {

    @Override
    public CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept, Deadline deadline) {
      return leases.counted(
          numbers
              .leaseForNode(holder, kept, deadline)
              .exceptionallyCompose(failure -> links.lease(holder, kept, deadline, failure)),
          deadline);
    }

    @Override
    public CompletionStage<Void> end(UUID holder, WorkerLease rest, Deadline deadline) {
      return numbers.end(holder, rest, deadline);
    }
  }

  private <T extends AutoCloseable> T keep(T part) {
    started.addFirst(part);
    return part;
  }

  /** Returns the acceptor of client connections. */
  public Door door() {
    return door;
  }

  /** Returns the first handler of the pipeline. */
  Room room() {
    return rooms.door();
  }

  /** Returns the TLS and authentication of the node's ports. */
  Protection doors() {
    return protection;
  }

  /**
   * Completes with this node's first worker lease. Fails if all numbers are taken; the node keeps
   * trying.
   */
  public CompletionStage<WorkerLease> leased() {
    return names.firstLease();
  }

  /** Stops generating ids and releases the worker number. Call after the last request. */
  public CompletionStage<Void> endLease() {
    return names.end();
  }

  /**
   * Announces to the region that this node serves.
   *
   * @param address where clients and other nodes reach it
   * @param admin where operators reach it
   */
  public void announce(NodeAddress address, NodeAddress admin) {
    membership.announce(address, admin, door);
  }

  /** Starts or undoes a drain. */
  public void drain(boolean away) {
    membership.drain(away);
  }

  /** Announces a restart. Completes when the region knows. */
  public CompletionStage<Void> restart() {
    return membership.restart();
  }

  /**
   * Includes readers that may fail over from remote regions in the spreading.
   *
   * @param perSecond a channel's expected reads per second; called for every answer
   */
  public void await(ToLongFunction<ChannelId> perSecond) {
    membership.await(perSecond);
  }

  /**
   * Compares the node's clock with all known clocks. The node gives its ranges away while its clock
   * is wrong.
   *
   * @param database how far the database's clock is ahead; empty if it did not answer
   */
  public void compareClocks(Optional<Duration> database) {
    List<Duration> leads = new ArrayList<>(membership.clockLeads());
    leads.addAll(links.clockLeads());
    database.ifPresent(leads::add);
    clocks.compare(leads);
    membership.clock(!clocks.check().ok());
    names.clockCompared(clocks.check().ok());
  }

  /** Returns the readiness check of the clock. */
  Check clock() {
    return clocks.check();
  }

  /** Returns the operators' overrides that this node knows. */
  public OrderBook orders() {
    return orders;
  }

  /** Returns the range table in use. */
  public Optional<RangeTable> table() {
    return membership.table();
  }

  /** Returns this node's view of the region. */
  public OwnershipStatus ownership() {
    return membership.status();
  }

  /** Returns which regions serve, and why. */
  public FailoverStatus failover() {
    return rooms.failover();
  }

  /** Returns the budget of retries and hedges. */
  public RetryBudget budget() {
    return rooms.budget();
  }

  /** Returns a new meter of this node's load. */
  Pace pace() {
    return new Pace(times::answered, rooms::atDatabase, rooms::databaseLimit, footing.ticker());
  }

  /** Returns the current counts of work in flight. */
  public UnderWay underWay() {
    return rooms.underWay(door.connections());
  }

  Membership membership() {
    return membership;
  }

  @Override
  public void close() {
    for (AutoCloseable part : started) {
      try {
        part.close();
      } catch (Exception e) {
        log.error("a part did not stop in order", e);
      }
    }
    started.clear();
  }
}

package dev.weir.node;

import dev.weir.messages.Deadline;
import dev.weir.messages.HybridClock;
import dev.weir.messages.Room;
import dev.weir.messages.WorkerGrant;
import dev.weir.messages.WorkerLease;
import dev.weir.node.access.Protection;
import dev.weir.node.admin.Check;
import dev.weir.node.admin.RequestTimes;
import dev.weir.node.budget.RetryBudget;
import dev.weir.node.failover.FailoverStatus;
import dev.weir.node.orders.OrderBook;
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
 * A node without a machine: its rooms, its place in its region, its door, on whatever {@link
 * Footing} it is given. Starts no thread, opens no socket, reads no clock and draws no chance but
 * through that.
 *
 * <pre>
 *   start:  region ─► links ─► orders ─► rooms ─► worker's number asked for ─► door
 *   stop:   in reverse
 * </pre>
 *
 * <p>{@link #start} and {@link #close} are for one thread, the rest is for any. Nothing blocks but
 * {@link #close}, which waits for the threads of the footing, if it has any.
 */
public final class NodeCore implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(NodeCore.class);

  private final NodeConfig config;
  private final Footing footing;

  /** What to close, latest first. */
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

  /**
   * Starts a node's inside. It serves whoever comes to its door from now on, and owns nothing
   * before it is {@linkplain #announce announced}.
   */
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
   * The number that this node names messages with: of its own region, or else of another one.
   * Nobody else's request makes a node ask another region for a number, so no request comes back.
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

  /** Where connections come in. */
  public Door door() {
    return door;
  }

  /** Where all that comes to the door is passed on to. */
  Room room() {
    return rooms.door();
  }

  /** What stands at this node's doors. */
  Protection doors() {
    return protection;
  }

  /**
   * The first lease of a number for this node's own names; fails if every number is taken. Asking
   * goes on.
   */
  public CompletionStage<WorkerLease> leased() {
    return names.firstLease();
  }

  /**
   * Gives the node's number back, so that a later start may have it. The node names no message any
   * more. To be called when no request can come.
   */
  public CompletionStage<Void> endLease() {
    return names.end();
  }

  /**
   * Tells the region that this node serves.
   *
   * @param address where clients and other nodes reach it
   * @param admin where operators do
   */
  public void announce(NodeAddress address, NodeAddress admin) {
    membership.announce(address, admin, door);
  }

  /** Gives this node's ranges away, or takes some again. */
  public void drain(boolean away) {
    membership.drain(away);
  }

  /** Says that the node goes for a moment; the stage completes when the region knows it. */
  public CompletionStage<Void> restart() {
    return membership.restart();
  }

  /**
   * Spreads also the readers who may come from elsewhere.
   *
   * @param perSecond how many reads of a channel may come a second; asked for each answer
   */
  public void await(ToLongFunction<ChannelId> perSecond) {
    membership.await(perSecond);
  }

  /**
   * Compares the node's clock with all others that it knows. Its ranges go to other nodes while it
   * is wrong.
   *
   * @param database how far the database's clock is ahead, if it answered
   */
  public void compareClocks(Optional<Duration> database) {
    List<Duration> leads = new ArrayList<>(membership.clockLeads());
    leads.addAll(links.clockLeads());
    database.ifPresent(leads::add);
    clocks.compare(leads);
    membership.clock(!clocks.check().ok());
    names.clockCompared(clocks.check().ok());
  }

  /** Whether the node's clock is right. */
  Check clock() {
    return clocks.check();
  }

  /** What operators have ordered of whole regions, as this node knows it. */
  public OrderBook orders() {
    return orders;
  }

  /** The table that this node serves by. */
  public Optional<RangeTable> table() {
    return membership.table();
  }

  /** The region as this node sees it. */
  public OwnershipStatus ownership() {
    return membership.status();
  }

  /** Which region serves, and why. */
  public FailoverStatus failover() {
    return rooms.failover();
  }

  /** What is tried again, and may be. */
  public RetryBudget budget() {
    return rooms.budget();
  }

  /** What the node has to do, and what its database could take, from now on. */
  Pace pace() {
    return new Pace(times::answered, rooms::atDatabase, rooms::databaseLimit, footing.ticker());
  }

  /** How much is under way now. */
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

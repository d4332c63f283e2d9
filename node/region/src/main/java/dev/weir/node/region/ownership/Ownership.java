package dev.weir.node.region.ownership;

import dev.weir.messages.Ticker;
import dev.weir.node.database.driver.DatabaseIdentity;
import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.eventloops.AdaptiveTimer;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps this node's range table current, which names the Weir node that owns each key range. It
 * feeds cluster views and the {@link SharedMap} to the {@link OwnershipMachine}, and executes the
 * machine's effects.
 *
 * <p>Thread-safe. Only {@link #close} blocks.
 */
public final class Ownership implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Ownership.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration IDLE_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final long CLOSE_SECONDS = 1;

  private final OwnershipMachine machine;
  private final int weight;
  private final SharedMap map;
  private final OwnershipMetrics metrics;
  private final Ticker ticker;
  private final InstantSource wall;
  private final ScheduledExecutorService thread;
  private final AdaptiveTimer polls;
  private final ExecutorService tables;
  private final ExecutorService records;
  private final AtomicReference<Optional<RangeTable>> tableToPut =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<Optional<MemberRecord>> recordToPut =
      new AtomicReference<>(Optional.empty());

  /** The counts of {@code table}. Confined to {@code thread}. */
  private RangeCounts rangeCounts = RangeCounts.NONE;

  private volatile Optional<RangeTable> table = Optional.empty();
  private volatile OwnershipStatus status =
      new OwnershipStatus(Optional.empty(), List.of(), false, false);
  private volatile Optional<NodeAddress> cql = Optional.empty();
  private volatile String rack = "";
  private volatile boolean isProxy;
  private volatile String failover = "";
  private volatile DatabaseIdentity database = DatabaseIdentity.UNKNOWN;
  private volatile Consumer<RangeTable> listener = adopted -> {};
  private volatile Runnable statusListener = () -> {};
  private volatile Activity activity = new Activity();

  private Ownership(OwnershipMachine machine, int weight, Dependencies dependencies) {
    this.machine = machine;
    this.weight = weight;
    this.map = dependencies.map();
    this.ticker = dependencies.ticker();
    this.wall = dependencies.wall();
    this.thread = dependencies.thread();
    this.tables = dependencies.tables();
    this.records = dependencies.records();
    this.polls =
        new AdaptiveTimer(
            thread, this::pollMap, () -> activity.isIdle() ? IDLE_POLL_INTERVAL : POLL_INTERVAL);
    this.metrics = new OwnershipMetrics(machine.node(), dependencies.registry(), () -> status);
  }

  /**
   * The resources of an {@link Ownership}, which closes the map and the executors. Each executor
   * runs one task at a time.
   *
   * @param map the region's shared map, already joined
   * @param thread runs the state machine
   * @param tables writes tables to the map
   * @param records writes member records. A write blocks until an unreachable member is suspected,
   *     and a table must not wait behind it
   * @param wall supplies the first epoch number and the planning times
   */
  public record Dependencies(
      SharedMap map,
      ScheduledExecutorService thread,
      ExecutorService tables,
      ExecutorService records,
      Ticker ticker,
      InstantSource wall,
      MeterRegistry registry) {}

  /** Joins the region. The node owns no range until {@link #announce}. */
  public static Ownership on(
      OwnershipSettings settings, Region region, NodeId node, Dependencies dependencies) {
    long firstNumber = TimeUnit.MILLISECONDS.toSeconds(dependencies.wall().millis());
    OwnershipMachine machine =
        new OwnershipMachine(settings, region, node, firstNumber, dependencies.ticker().nanos());
    Ownership ownership = new Ownership(machine, settings.weight(), dependencies);
    ownership.start();
    return ownership;
  }

  private void start() {
    if (map.isShared()) {
      polls.wake();
    } else {
      thread.execute(this::pollMap);
    }
    map.onView(view -> {
      metrics.viewChanged();
      log.info(
          "new cluster view with {} members{}",
          view.members().size(),
          view.merged() ? ", merged" : "");
      run(() -> {
        // Read the map first: a departed member may have announced a restart.
        pollMap();
        handle(view);
      });
    });
  }

  /**
   * Announces to the region that this node serves.
   *
   * @param member its name and client address
   * @param admin its admin address
   * @param adopted gets each new table before it takes effect; must not block
   */
  public void announce(Member member, NodeAddress admin, Consumer<RangeTable> adopted) {
    MemberRecord record =
        new MemberRecord(
            map.incarnation(), member, admin, weight, MemberPhase.SERVING, Optional.empty());
    MemberRecord own = cql.map(address -> record.withCql(address, rack, failover)).orElse(record);
    run(() -> {
      // In one task, so that the listener never gets a table with a foreign member.
      listener = adopted;
      handle(new OwnershipEvent.RecordChanged(own.withDatabase(database)));
    });
  }

  /** Tells the region which database this node serves. One thread only. */
  public void setDatabase(DatabaseIdentity served) {
    if (!served.equals(database)) {
      database = served;
      change(record -> record.withDatabase(served));
      // The CQL endpoint lists the members to drivers before this node is announced.
      run(this::updateStatus);
    }
  }

  /** Returns the database that this node serves. */
  public DatabaseIdentity database() {
    return database;
  }

  /**
   * Sets the address, rack and {@code cql.failover} of this node's CQL endpoint. Call it before
   * {@link #announce}.
   */
  public void setCqlEndpoint(NodeAddress address, String rack, String failover) {
    this.failover = failover;
    this.rack = rack;
    cql = Optional.of(address);
  }

  /** Marks a node that is only a CQL endpoint. Its log does not speak of ranges. */
  public void setProxy(boolean isProxy) {
    this.isProxy = isProxy;
  }

  /** Starts or undoes a drain, which moves this node's ranges to its peers. */
  public void drain(boolean away) {
    enter(away ? MemberPhase.DRAINING : MemberPhase.SERVING);
  }

  /**
   * Drains an absent member in its place, so that it stops counting as missing. If it returns, it
   * writes its own record again.
   */
  public void drainAbsent(NodeId node) {
    run(() ->
        machine.records().stream()
            .filter(each -> each.member().node().equals(node) && !machine.isPresent(each.member()))
            .map(each -> Optional.of(each.withPhase(MemberPhase.DRAINING)))
            .forEach(drained ->
                records.execute(() -> attempt(new AtomicReference<>(drained), map::put))));
  }

  /**
   * Announces a restart, unless the node is draining. The node keeps its ranges, and their standbys
   * serve them meanwhile. Completes when the peers know or the node has left.
   */
  public CompletionStage<Void> restart() {
    CompletableFuture<Void> published = new CompletableFuture<>();
    try {
      thread.execute(() -> {
        machine
            .own()
            .filter(record -> record.phase() == MemberPhase.SERVING)
            .ifPresent(record ->
                handle(new OwnershipEvent.RecordChanged(record.withPhase(MemberPhase.RESTARTING))));
        records.execute(() -> published.complete(null));
      });
    } catch (RejectedExecutionException e) {
      published.complete(null);
    }
    return published;
  }

  private void enter(MemberPhase phase) {
    change(record -> record.withPhase(phase));
  }

  /** Gives this node's ranges away while it cannot use the database; it is still a member. */
  public void cutOff(boolean now) {
    change(record -> record.cutOff(now));
  }

  private void change(UnaryOperator<MemberRecord> change) {
    thread.execute(() ->
        machine
            .own()
            .filter(record -> !change.apply(record).equals(record))
            .ifPresent(record -> handle(new OwnershipEvent.RecordChanged(change.apply(record)))));
  }

  /** Returns the range table in use; empty before the first. */
  public Optional<RangeTable> table() {
    return table;
  }

  /** Returns this node's view of the region, a fraction of a second old. */
  public OwnershipStatus status() {
    return status;
  }

  /** Sets the listener for changes of the {@link #status}. It must not block. */
  public void onChange(Runnable changed) {
    statusListener = changed;
  }

  /** Polls the map only once a second while the node is idle. A new view is read at once. */
  public void follow(Activity ofNode) {
    if (map.isShared()) {
      activity = ofNode;
      ofNode.onWake(polls::wake);
    }
  }

  /** Leaves the region. */
  @Override
  public void close() {
    thread.shutdownNow();
    end(records);
    end(tables);
    map.close();
  }

  /** Gives running writes a second to finish. */
  private static void end(ExecutorService puts) {
    puts.shutdown();
    try {
      if (!puts.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        puts.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      log.debug("ignoring an event after shutdown", e);
    }
  }

  private void pollMap() {
    try {
      handle(map.read());
    } catch (RuntimeException e) {
      // The cache is stopping, or a newer node wrote an unknown format. The next poll retries.
      log.warn("cannot read the region's map: {}", e.toString());
      handle(new OwnershipEvent.TimerFired());
    }
  }

  private void handle(OwnershipEvent event) {
    for (OwnershipEffect effect : machine.on(event, ticker.nanos())) {
      switch (effect) {
        case OwnershipEffect.Adopt adopt -> adopt(adopt.table());
        case OwnershipEffect.PublishTable publish -> {
          tableToPut.set(Optional.of(publish.table()));
          tables.execute(this::putTable);
        }
        case OwnershipEffect.RemoveRecord remove -> records.execute(() -> remove(remove.node()));
        case OwnershipEffect.PublishRecord publish -> {
          recordToPut.set(Optional.of(publish.record()));
          records.execute(this::putRecord);
        }
      }
    }
    updateStatus();
  }

  private void updateStatus() {
    OwnershipStatus latest = OwnershipStatus.of(machine, rangeCounts, database);
    if (!latest.equals(status)) {
      latest.members().forEach(this::logIfForeign);
      status = latest;
      statusListener.run();
    }
  }

  private void logIfForeign(OwnershipStatus.MemberStatus member) {
    NodeId node = member.member().node();
    Optional<String> logged = status.member(node).flatMap(OwnershipStatus.MemberStatus::foreign);
    if (member.foreign().isPresent() && !member.foreign().equals(logged)) {
      log.warn(
          "{} serves {}, so this node sends it no statement and lists it to no driver; see weir"
              + " advise",
          node,
          member.foreign().orElseThrow());
    }
  }

  private void adopt(RangeTable newer) {
    metrics.adopted(table, newer, microsSincePlanned(newer));
    listener.accept(newer);
    table = Optional.of(newer);
    rangeCounts = RangeCounts.of(newer);
    // A proxy's ranges only decide where the reads of a hot partition meet.
    log.atLevel(isProxy ? Level.DEBUG : Level.INFO)
        .log(
            "adopted range table {}: this node owns {} of {} ranges",
            newer.epoch(),
            newer.owned(machine.node()),
            newer.ranges());
  }

  private long microsSincePlanned(RangeTable newer) {
    boolean ownPlan = newer.epoch().coordinator().equals(machine.node());
    long nowMicros = TimeUnit.MILLISECONDS.toMicros(wall.millis());
    return ownPlan ? 0 : Math.max(0, nowMicros - map.plannedMicros());
  }

  private void putTable() {
    attempt(tableToPut, planned -> map.put(planned, TimeUnit.MILLISECONDS.toMicros(wall.millis())));
  }

  private void putRecord() {
    attempt(recordToPut, map::put);
  }

  private void remove(NodeId node) {
    attempt(new AtomicReference<>(Optional.of(node)), map::remove);
  }

  /** Writes only the latest value, skipping those replaced while an earlier write was blocked. */
  private <T> void attempt(AtomicReference<Optional<T>> latest, Consumer<T> put) {
    Optional<T> value = latest.getAndSet(Optional.empty());
    try {
      value.ifPresent(put);
      if (!map.isShared() || activity.isIdle()) {
        run(this::pollMap);
      }
    } catch (RuntimeException e) {
      // The machine notices the missing entry and publishes it again.
      log.warn("cannot write to the region's map: {}", e.toString());
    }
  }
}

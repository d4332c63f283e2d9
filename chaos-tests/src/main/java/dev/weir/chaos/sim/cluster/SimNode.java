package dev.weir.chaos.sim.cluster;

import dev.weir.chaos.evidence.Crossings;
import dev.weir.chaos.evidence.ReadCounts;
import dev.weir.chaos.evidence.Replies;
import dev.weir.chaos.sim.database.Replica;
import dev.weir.chaos.sim.database.SimDatabase;
import dev.weir.chaos.sim.database.SimLeases;
import dev.weir.chaos.sim.database.SimOrders;
import dev.weir.chaos.sim.database.SimStore;
import dev.weir.chaos.sim.kernel.Chance;
import dev.weir.chaos.sim.kernel.Host;
import dev.weir.chaos.sim.kernel.Stream;
import dev.weir.chaos.sim.kernel.Turns;
import dev.weir.chaos.sim.membership.RegionGroup;
import dev.weir.node.NodeConfig;
import dev.weir.node.NodeCore;
import dev.weir.node.NodePlatform;
import dev.weir.node.server.InMemoryServer;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** A production node on a simulated host. It can be killed and restarted. */
public final class SimNode {

  /** Tolerance for late timers. */
  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long CLOCK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Stage stage;
  private final int region;
  private final Host host;
  private final NodeConfig config;
  private final NodeAddress address;
  private Optional<NodeCore> core = Optional.empty();
  private final List<Dialogue> dialogues = new ArrayList<>();
  private NodeFigures figures = new NodeFigures();
  private ReadCounts earlierReads = ReadCounts.NONE;
  private int starts;
  private long startedNanos;

  /** Creates a stopped node. */
  SimNode(Stage stage, int region, Host host, NodeConfig config, NodeAddress address) {
    this.stage = stage;
    this.region = region;
    this.host = host;
    this.config = config;
    this.address = address;
    stage.network().place(address, host);
  }

  public int region() {
    return region;
  }

  public Host host() {
    return host;
  }

  public NodeConfig config() {
    return config;
  }

  public NodeAddress address() {
    return address;
  }

  /** The running node; empty while it is starting or dead. */
  public Optional<NodeCore> core() {
    return core;
  }

  /**
   * Sums the audits of all connections. Requests left open on closed connections do not count as
   * unanswered.
   */
  public Replies replies() {
    long latest = host.ticker().nanos() - LATE_NANOS;
    long requests = 0;
    long repeated = 0;
    long unanswered = 0;
    long latestNanos = 0;
    for (Dialogue dialogue : dialogues) {
      requests += dialogue.requests();
      repeated += dialogue.repeated();
      unanswered += dialogue.unansweredAt(latest);
      latestNanos = Math.max(latestNanos, dialogue.latestNanos());
    }
    return new Replies(host.name(), requests, repeated, unanswered, latestNanos);
  }

  public Crossings crossings() {
    return new Crossings(
        host.name(),
        dialogues.stream().mapToLong(Dialogue::crossings).sum(),
        dialogues.stream().mapToLong(Dialogue::unbound).sum());
  }

  /** Retries and hedges since the last start. */
  public long repetitions() {
    return figures.repetitions();
  }

  /** Read counters, summed over all starts. */
  public ReadCounts reads() {
    return core.isPresent() ? earlierReads.and(figures.reads()) : earlierReads;
  }

  /** The virtual time of the last start. */
  public long startedNanos() {
    return startedNanos;
  }

  public int starts() {
    return starts;
  }

  /** Starts the node with empty state as soon as a local replica is up. */
  public void start() {
    host.start();
    starts++;
    startedNanos = stage.agenda().nanos();
    enter();
  }

  private void enter() {
    boolean reachable =
        stage.database().replicas(region).stream().anyMatch(each -> each.host().isUp());
    if (reachable) {
      run();
    } else {
      host.timer(RETRY_NANOS, this::enter);
    }
  }

  private void run() {
    SimDatabase database = stage.database();
    SplittableRandom random =
        Chance.of(stage.seed(), config.identity().node().name() + "/" + starts);
    RegionGroup group = stage.group(region);
    SimStore store = new SimStore(database, host, region, config.store());
    figures = new NodeFigures();
    NodeCore started =
        NodeCore.start(
            config,
            new NodePlatform(
                new SimGround(host, stage.network(), random.split()),
                name -> new Turns(host, stage.agenda(), random.split(), stage.failures()),
                store,
                new SimLeases(database, store),
                new SimOrders(database, store, host),
                group.join(host),
                figures.registry()));
    core = Optional.of(started);
    Serving serving = new Serving(started);
    stage.network().listen(address, host, serving::accept);
    host.atDeath(this::died);
    started.announce(address, config.adminListen());
    compareClocks(started);
  }

  /** Once a second, as {@code ClockRounds} does. */
  private void compareClocks(NodeCore running) {
    Optional<Duration> database =
        stage.database().replicas(region).stream()
            .map(Replica::host)
            .filter(Host::isRunning)
            .findFirst()
            .map(each -> Duration.between(host.wall().instant(), each.wall().instant()));
    running.compareClocks(database);
    host.timer(CLOCK_NANOS, () -> compareClocks(running));
  }

  private void died() {
    earlierReads = reads();
    core = Optional.empty();
    dialogues.forEach(Dialogue::ended);
  }

  /** Accepts and serves the connections of one incarnation. */
  private final class Serving {

    private final InMemoryServer server;
    private final Turner turner;

    Serving(NodeCore started) {
      this.server = new InMemoryServer(started.acceptor(), host.ticker(), this::wanted);
      this.turner = new Turner(host, this::turn, server::leftNanos);
    }

    private void wanted() {
      turner.wake();
    }

    private void turn() {
      server.runTasks();
      stage.served(SimNode.this);
    }

    void accept(Stream stream) {
      boolean abroad =
          stage.nodes().stream()
              .anyMatch(each -> each.region != region && stream.leadsTo(each.host));
      Dialogue dialogue = new Dialogue(host, config.server().inFlight(), abroad);
      dialogues.add(dialogue);
      new FedConnection(stream, server, dialogue).pump();
    }
  }

  /**
   * Kills the process.
   *
   * @param silently also powers the machine off, so connections are not reset
   */
  public void kill(boolean silently) {
    host.kill(silently);
  }
}

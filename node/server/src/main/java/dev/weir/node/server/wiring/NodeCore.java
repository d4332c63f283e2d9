package dev.weir.node.server.wiring;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.RequestHandler;
import dev.weir.node.chat.RequestPipeline;
import dev.weir.node.chat.coalesce.Coalescer;
import dev.weir.node.chat.ids.ServerSideMessageIds;
import dev.weir.node.chat.ids.WorkerNumbers;
import dev.weir.node.chat.store.lease.WorkerLeases;
import dev.weir.node.database.ProxyDatabase;
import dev.weir.node.database.driver.DatabaseTls;
import dev.weir.node.database.overrides.RegionOverrides;
import dev.weir.node.foundation.StopList;
import dev.weir.node.foundation.auth.CertificateReloader;
import dev.weir.node.foundation.auth.ServerSecurity;
import dev.weir.node.foundation.auth.TlsMetrics;
import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.requests.AnsweredRequest;
import dev.weir.node.foundation.requests.InFlightSnapshot;
import dev.weir.node.foundation.requests.NativeRequest;
import dev.weir.node.foundation.requests.RequestObservers;
import dev.weir.node.proxy.config.CqlConfig;
import dev.weir.node.region.ProbeHandler;
import dev.weir.node.region.RegionStages;
import dev.weir.node.region.failover.FailoverStatus;
import dev.weir.node.region.failover.HealthProbe;
import dev.weir.node.region.failover.RegionClients;
import dev.weir.node.region.failover.bridge.RequestRateMeter;
import dev.weir.node.region.failover.decision.Orders;
import dev.weir.node.region.failover.decision.RegionDecision;
import dev.weir.node.region.failover.decision.RegionLock;
import dev.weir.node.region.ownership.OwnershipStatus;
import dev.weir.node.region.ownership.route.HotChannelTracker;
import dev.weir.node.server.admin.ReadinessCheck;
import dev.weir.node.server.admin.RequestMetrics;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.config.NodePlatform;
import dev.weir.node.server.config.OwnCertificates;
import dev.weir.node.server.membership.DatabaseIsolationDetector;
import dev.weir.node.server.membership.Membership;
import dev.weir.node.server.operations.ClockSkewDetector;
import dev.weir.node.server.operations.DecisionOperations;
import dev.weir.node.server.port.ConnectionAcceptor;
import dev.weir.node.server.port.ServerServices;
import dev.weir.node.server.port.ServerServices.LeaseHandler;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/**
 * The logic of a node: request pipeline, membership and connection handling. All threads, sockets,
 * clocks and randomness come from the {@link NodePlatform}, so the simulator can run it.
 *
 * <pre>
 *   start:  membership ─► region clients ─► overrides ─► stages ─► lease request ─► acceptor
 *   stop:   in reverse
 * </pre>
 *
 * <p>Call {@link #start} and {@link #close} from one thread; the rest is thread-safe. Only {@link
 * #close} blocks, while it waits for the platform's threads.
 */
public final class NodeCore implements AutoCloseable {

  private final NodeConfig config;
  private final NodePlatform platform;
  private final StopList started = new StopList();

  private final RequestObservers observers = new RequestObservers(NodeCore::isProbe);
  private final ClockSkewDetector clocks;
  private final Membership membership;
  private final RegionClients regionClients;
  private final RegionOverrides overrides;
  private final Optional<DecisionOperations> decision;
  private final RegionStages stages;
  private final RequestHandler handler;
  private final RequestMetrics requestMetrics;
  private final OwnCertificates certificates;
  private final ServerSecurity serverSecurity;
  private final ConnectionAcceptor acceptor;

  /** Empty on a proxy. */
  private final Optional<RequestPipeline> pipeline;

  /** Empty on a proxy. */
  private final Optional<WorkerNumbers> workerNumbers;

  private NodeCore(NodeConfig config, NodePlatform platform) {
    this.config = config;
    this.platform = platform;
    try {
      HybridClock clock = new HybridClock(platform.wall());
      this.clocks = new ClockSkewDetector(config.store().clockDrift());
      this.membership = started.add(Membership.on(config, platform));
      this.regionClients = started.add(RegionClients.start(config.regions(), platform.ground()));
      this.overrides =
          started.add(
              RegionOverrides.open(
                  config.identity().region(),
                  platform.overrides(),
                  platform.wall(),
                  platform.thread("weir-orders")));
      this.decision = newDecision();
      this.stages = started.add(newStages());
      this.pipeline = platform.chat().map(chat -> newPipeline(chat, clock));
      this.handler = pipeline.isPresent() ? pipeline.get() : new ProbeHandler(stages);
      startTimer();
      this.requestMetrics = new RequestMetrics(platform.registry());
      observers.add(requestMetrics);
      observers.add(_ -> activity().used());
      membership.onChange(this::onMembersChanged);
      membership.follow(activity());
      this.certificates = new OwnCertificates(config);
      this.serverSecurity = serverSecurity();
      this.workerNumbers = platform.chat().map(chat -> started.add(newWorkerNumbers(chat)));
      this.acceptor =
          new ConnectionAcceptor(
              config.server(),
              config.identity(),
              new ServerServices(
                  handler,
                  clocks.guardIds(seen -> ids().apply(seen)),
                  clocks.guardLeases(leases()),
                  stages.hotChannels()::spread,
                  overrides::awayPercent,
                  observers),
              serverSecurity.authenticator(),
              clock,
              platform.ticker());
      acceptor.registerMetrics(platform.registry());
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Starts the core. It serves connections at once, but owns no range until {@link #announce}. */
  public static NodeCore start(NodeConfig config, NodePlatform platform) {
    return new NodeCore(config, platform);
  }

  /**
   * Whether the request is another node's health probe. Observers ignore those, because during an
   * outage they would pass for failed requests of clients.
   */
  private static boolean isProbe(AnsweredRequest answered) {
    return answered instanceof NativeRequest own
        && HealthProbe.isProbe(own.request(), own.regional());
  }

  private Optional<DecisionOperations> newDecision() {
    if (config.regions().isEmpty()
        || config.cql().filter(cql -> cql.failover().movesLocalLevels()).isEmpty()) {
      return Optional.empty();
    }
    NodeId self = config.identity().node();
    Region localRegion = config.identity().region();
    Region failoverRegion = config.regions().getFirst().region();
    var lock =
        new RegionLock(
            self,
            config.cql().orElseThrow().failover() == CqlConfig.Failover.AUTO,
            () ->
                Orders.of(
                    overrides.known(), localRegion, failoverRegion, platform.wall().instant()),
            platform.ticker(),
            platform.random());
    var operations =
        new DecisionOperations(self, localRegion, failoverRegion, lock, this::failoverSettings);
    operations.registerMetrics(platform.registry());
    return Optional.of(operations);
  }

  private void onMembersChanged() {
    activity().used();
    decision.ifPresent(DecisionOperations::onMembersChanged);
  }

  private Map<String, String> failoverSettings() {
    return ownership().members().stream()
        .filter(each -> each.present() && each.cql().isPresent())
        .collect(
            Collectors.toMap(
                each -> each.member().node().name(), OwnershipStatus.MemberStatus::failover));
  }

  private RegionStages.Settings stageSettings() {
    return new RegionStages.Settings(
        config.identity(), config.workerRegion(), config.limits(), config.failover(), config.hot());
  }

  private RegionStages newStages() {
    RegionDecision lock =
        decision.<RegionDecision>map(DecisionOperations::lock).orElseGet(RegionDecision::atLocal);
    var surroundings =
        new RegionStages.Surroundings(
            platform.database(),
            membership::table,
            membership::sendToPeer,
            regionClients,
            overrides,
            lock);
    return new RegionStages(stageSettings(), surroundings, platform.ground(), platform.registry());
  }

  private RequestPipeline newPipeline(NodePlatform.Chat chat, HybridClock clock) {
    var settings = new RequestPipeline.Settings(stageSettings(), config.flights(), config.store());
    return new RequestPipeline(
        settings, stages, chat.store(), clock, platform.ground(), platform.registry());
  }

  private void startTimer() {
    var isolation =
        new DatabaseIsolationDetector(
            stages.failover(), membership, config.failover().slowCall(), platform.ticker());
    List<Runnable> ticks = new ArrayList<>(List.of(isolation::tick));
    pipeline.ifPresent(own -> ticks.addAll(own.ticks()));
    if (decision.isPresent()) {
      // An idle node would renew its lease late, and its peers would wait for it in a failover.
      ticks.add(activity()::used);
    }
    stages.start(
        platform.thread("weir-flights"),
        ticks,
        () -> pipeline.filter(RequestPipeline::hasWork).isPresent());
  }

  private ServerSecurity serverSecurity() {
    ServerSecurity security = config.security().load(platform.wall());
    Optional<DatabaseTls> database = config.store().connection().tls();
    if (!certificates.expiries().isEmpty() || database.isPresent()) {
      ScheduledExecutorService thread = platform.thread("weir-keys");
      started.add(thread::shutdownNow);
      CertificateReloader.start(security, thread);
      if (security.authenticator().isOpen()) {
        CertificateReloader.start(config.security().revoked(), thread);
      }
      database.ifPresent(encryption -> CertificateReloader.start(encryption.tls(), thread));
    }
    if (!certificates.expiries().isEmpty()) {
      TlsMetrics.register(
          platform.registry(), () -> certificates.expiries().getFirst().at(), platform.wall());
    }
    return security;
  }

  private WorkerNumbers newWorkerNumbers(NodePlatform.Chat chat) {
    Duration drift = config.store().clockDrift();
    var numbers =
        new WorkerLeases(
            chat.leases(),
            config.workerRegion(),
            WorkerLeases.life(drift),
            platform.wall(),
            platform.ticker());
    return new WorkerNumbers(
        numbers,
        regionClients,
        drift,
        platform.thread("weir-lease"),
        platform.ground(),
        platform.registry());
  }

  private ServerSideMessageIds ids() {
    return workerNumbers.orElseThrow(() -> ProxyDatabase.NO_MESSAGES).ids();
  }

  private LeaseHandler leases() {
    return workerNumbers
        .<LeaseHandler>map(numbers -> numbers.leases()::answer)
        .orElse((_, _) -> CompletableFuture.failedFuture(ProxyDatabase.NO_MESSAGES));
  }

  /** Returns the acceptor of client connections. */
  public ConnectionAcceptor acceptor() {
    return acceptor;
  }

  /** Returns the registry of listeners for the requests that this node answers. */
  public RequestObservers observers() {
    return observers;
  }

  /** Returns what slows the timers of an idle node down. */
  public Activity activity() {
    return stages.activity();
  }

  /** Returns the first handler of a native request. */
  public RequestHandler handler() {
    return handler;
  }

  OwnCertificates certificates() {
    return certificates;
  }

  /** Returns the TLS and authentication of the node's ports. */
  public ServerSecurity security() {
    return serverSecurity;
  }

  /**
   * Completes with this node's first worker lease. Fails if all numbers are taken; the node keeps
   * trying.
   */
  public CompletionStage<WorkerLease> leased() {
    return ids().firstLease();
  }

  /** Stops generating ids and releases the worker number. Call after the last request. */
  public CompletionStage<Void> endLease() {
    return ids().end();
  }

  /**
   * Announces to the region that this node serves.
   *
   * @param address where clients and other nodes reach it
   * @param admin where operators reach it
   */
  public void announce(NodeAddress address, NodeAddress admin) {
    membership.announce(address, admin, acceptor);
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
   * Compares the node's clock with all known clocks. The node gives its ranges away while its clock
   * is wrong.
   *
   * @param database how far the database's clock is ahead; empty if it did not answer
   */
  public void compareClocks(Optional<Duration> database) {
    List<Duration> leads = new ArrayList<>(membership.clockLeads());
    leads.addAll(regionClients.clockLeads());
    database.ifPresent(leads::add);
    clocks.compare(leads);
    membership.setClockWrong(!clocks.check().ok());
    workerNumbers.ifPresent(numbers -> numbers.ids().clockCompared(clocks.check().ok()));
  }

  /** Returns the readiness check of the clock. */
  public ReadinessCheck clock() {
    return clocks.check();
  }

  /** Returns the operators' overrides that this node knows. */
  public RegionOverrides overrides() {
    return overrides;
  }

  /**
   * Returns the nodes' agreement on where {@code LOCAL_*} statements run; empty without {@code
   * cql.failover: auto} or {@code region}.
   */
  public Optional<DecisionOperations> decision() {
    return decision;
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
    return stages.failover().status();
  }

  /** Returns the stages that serve both ports. */
  public RegionStages stages() {
    return stages;
  }

  /** Returns a new meter of this node's load. */
  public RequestRateMeter rateMeter() {
    return new RequestRateMeter(
        requestMetrics::dataAnswers,
        stages.admission()::wantedPermits,
        stages.admission()::limit,
        platform.ticker());
  }

  /** Returns the current counts of work in flight. */
  public InFlightSnapshot inFlightSnapshot() {
    Optional<Coalescer> reads = pipeline.map(RequestPipeline::coalescer);
    return new InFlightSnapshot(
        acceptor.connections(),
        reads.map(Coalescer::waiters).orElse(0),
        reads.map(Coalescer::flights).orElse(0),
        reads.map(Coalescer::fullest).orElse(0),
        stages.inFlightLimit().count(),
        stages.failover().inFlight(),
        stages.admission().count());
  }

  public RequestMetrics requestMetrics() {
    return requestMetrics;
  }

  public HotChannelTracker hotChannels() {
    return stages.hotChannels();
  }

  NodeConfig config() {
    return config;
  }

  public Membership membership() {
    return membership;
  }

  @Override
  public void close() {
    started.close();
  }
}

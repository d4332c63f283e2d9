package dev.weir.node.server.wiring;

import dev.weir.client.transport.Ground;
import dev.weir.node.database.NodeDatabase;
import dev.weir.node.database.overrides.OverrideSet;
import dev.weir.node.foundation.WeirVersion;
import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.requests.SlowRequest;
import dev.weir.node.proxy.CqlEndpoint;
import dev.weir.node.proxy.rules.Rule;
import dev.weir.node.proxy.statistics.CqlTraffic;
import dev.weir.node.region.cluster.PeerChannel;
import dev.weir.node.region.failover.FailoverStatus;
import dev.weir.node.region.failover.bridge.NodeLoad;
import dev.weir.node.region.failover.bridge.RequestRateMeter;
import dev.weir.node.region.failover.catchup.CatchUpProgress;
import dev.weir.node.region.ownership.OwnershipStatus;
import dev.weir.node.region.ownership.route.TopChannels;
import dev.weir.node.server.admin.KeyDigests;
import dev.weir.node.server.admin.ReadinessCheck;
import dev.weir.node.server.admin.ThrottledView;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.operations.NodeStatusSampler;
import dev.weir.node.server.operations.ThrottledViewMapper;
import dev.weir.node.server.operations.advice.Advice;
import dev.weir.node.server.operations.telemetry.CopyEvent;
import dev.weir.node.server.operations.telemetry.CqlActivity;
import dev.weir.node.server.operations.telemetry.DeploymentSnapshot;
import dev.weir.node.server.operations.telemetry.HotKey;
import dev.weir.node.server.operations.telemetry.LocalNode;
import dev.weir.node.server.operations.telemetry.RequestCounters;
import dev.weir.node.server.operations.telemetry.StatementRates;
import dev.weir.node.server.operations.telemetry.Telemetry;
import dev.weir.topology.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Supplies this node's state to {@link Telemetry}, which combines all nodes' states into one
 * snapshot for the console and the advisor. Runs on its own thread, which also keeps the peer
 * channel's members current for the throttles.
 */
public final class NodeTelemetry implements AutoCloseable {

  private static final long CLOSE_TIMEOUT_SECONDS = 1;

  /** The parts of a node outside its core. */
  public record Parts(
      NodeDatabase store,
      Supplier<List<ReadinessCheck>> checks,
      Optional<CqlEndpoint> cql,
      RequestDiagnostics diagnostics,
      NodeAdvice advice,
      NodeCopy copy,
      KeyDigests digests) {}

  private final Telemetry telemetry;
  private final Activity activity;
  private final Optional<PeerChannel> peers;
  private final ScheduledExecutorService thread = PeriodicTask.newThread("weir-telemetry");

  /** Starts sampling. */
  public NodeTelemetry(
      NodeConfig config, NodeCore core, Parts parts, Telemetry.Links links, Ground ground) {
    NodeId self = config.identity().node();
    RequestCounters counters = new RequestCounters();
    core.observers().add(counters);
    this.peers = links.peers();
    peers.ifPresent(
        channel -> TierChannel.connect(core.stages().admission().tier(), self.name(), channel));
    this.activity = core.activity();
    this.telemetry =
        new Telemetry(
            new Telemetry.Identity(
                config.identity().region().name(),
                self.name(),
                WeirVersion.CURRENT.toString(),
                ground.wall().millis()),
            new RunningNode(config.identity().region().name(), self, core, parts, core.rateMeter()),
            counters,
            links,
            ground.ticker(),
            ground.wall());
    Duration idlePause = config.hasPeers() ? Telemetry.INTERVAL : Activity.IDLE_POLL;
    activity.schedule(thread, Telemetry.TICK, idlePause, () -> tick(parts));
  }

  @SuppressWarnings("ReferenceEquality") // A new snapshot is a new object.
  private void tick(Parts parts) {
    DeploymentSnapshot before = telemetry.snapshot();
    telemetry.tick();
    if (telemetry.snapshot() != before) {
      onSnapshot(telemetry.snapshot());
      parts.advice().update(telemetry.snapshot());
    }
  }

  private void onSnapshot(DeploymentSnapshot snapshot) {
    // Nodes with traffic may rely on this one, for example as their collector.
    if (snapshot.regions().stream().anyMatch(region -> region.rates().requests() > 0)) {
      activity.used();
    }
  }

  /**
   * Returns the newest snapshot. It is the same object until there is a newer one. A reader, such
   * as the console, keeps the node active.
   */
  public DeploymentSnapshot snapshot() {
    activity.used();
    return telemetry.snapshot();
  }

  /**
   * Leaves the peer channel, so that another node collects the samples while this one finishes
   * requests.
   */
  @Override
  public void close() {
    thread.shutdown();
    try {
      var _ = thread.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    peers.ifPresent(PeerChannel::close);
  }

  private record RunningNode(
      String region, NodeId self, NodeCore core, Parts parts, RequestRateMeter meter)
      implements LocalNode {

    @Override
    public String problem() {
      return parts.checks().get().stream()
          .filter(check -> !check.ok())
          .map(check -> check.name() + ": " + check.detail())
          .findFirst()
          .orElse("");
    }

    @Override
    public Optional<String> storeProblem() {
      return NodeStatusSampler.problem(parts.store());
    }

    @Override
    public String admin() {
      return ownership()
          .member(self)
          .map(NodeOperations::reachable)
          .map(String::valueOf)
          .orElse("");
    }

    @Override
    public boolean isProxy() {
      return core.config().isProxy();
    }

    @Override
    public FailoverStatus failover() {
      return core.failover();
    }

    @Override
    public OwnershipStatus ownership() {
      return core.ownership();
    }

    @Override
    public OverrideSet overrides() {
      return core.overrides().known();
    }

    @Override
    public NodeLoad load() {
      return meter.sample();
    }

    @Override
    public TopChannels clientReads() {
      return core.hotChannels().clientReads();
    }

    @Override
    public TopChannels regionalReads() {
      return core.hotChannels().regionalReads();
    }

    @Override
    public TopChannels databaseReads() {
      return core.hotChannels().databaseReads();
    }

    @Override
    public Optional<CqlTraffic> sampleCql() {
      return parts.cql().map(endpoint -> endpoint.sampleTraffic(HotKey.MAX_PER_KIND));
    }

    @Override
    public Optional<CqlActivity> cqlActivity() {
      return parts
          .cql()
          .map(endpoint ->
              CqlActivity.of(
                  endpoint.statements(StatementRates.MAX_LISTED),
                  endpoint.statementTotals(StatementRates.MAX_LISTED),
                  endpoint.rules().report()));
    }

    @Override
    public List<Rule> cqlRules() {
      return parts.cql().map(endpoint -> endpoint.rules().inForce()).orElse(List.of());
    }

    @Override
    public List<ThrottledView> throttleReports() {
      return ThrottledViewMapper.of(region, core.stages().admission().throttleReports());
    }

    @Override
    public KeyDigests digests() {
      return parts.digests();
    }

    @Override
    public List<SlowRequest> slow() {
      return parts.diagnostics().slow().recent();
    }

    @Override
    public Optional<String> routingMode() {
      return core.decision().map(each -> Metric.labelValue(each.lock().current().routingMode()));
    }

    @Override
    public Optional<String> catchUp() {
      return core.decision()
          .flatMap(each -> each.catchUp().progress())
          .map(CatchUpProgress::describe);
    }

    @Override
    public List<Advice> findings() {
      return parts.advice().findings();
    }

    @Override
    public List<CopyEvent> takeCopyEvents() {
      return parts.copy().takeEvents();
    }
  }
}

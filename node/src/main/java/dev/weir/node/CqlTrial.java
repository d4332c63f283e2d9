package dev.weir.node;

import dev.weir.client.Ground;
import dev.weir.messages.WeirException;
import dev.weir.node.admin.CqlView;
import dev.weir.node.admin.RecentRequests;
import dev.weir.node.admin.RequestMetrics;
import dev.weir.node.admin.ThrottledView;
import dev.weir.node.admin.TrafficView;
import dev.weir.node.admission.AdmissionControl;
import dev.weir.node.config.NodeConfig;
import dev.weir.node.cql.CqlEndpoint;
import dev.weir.node.cql.coalesce.SlowdownEstimate;
import dev.weir.node.cql.routing.DriverRing;
import dev.weir.node.cql.rules.Rule;
import dev.weir.node.cql.upstream.OtherRegions;
import dev.weir.node.foundation.StopList;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.foundation.eventloops.PipelineTimer;
import dev.weir.node.foundation.requests.RequestObservers;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.node.operations.CqlViewMapper;
import dev.weir.node.operations.PeakThrottling;
import dev.weir.node.operations.ThrottledViewMapper;
import dev.weir.node.store.driver.DatabaseTopology;
import dev.weir.node.store.driver.StoreConnection;
import dev.weir.topology.NodeAddress;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Runs a CQL endpoint without the rest of a node, so that a user can see what Weir would save. It
 * passes on the drivers' statements, and creates no tables or rows of its own.
 */
public final class CqlTrial implements AutoCloseable {
  /**
   * What the endpoint has seen since its start.
   *
   * @param slower the reads that coalescing would save if the database were slower
   */
  public record Report(
      CqlView reads,
      TrafficView traffic,
      List<SlowdownEstimate.Saving> slower,
      List<ThrottledView> throttleReports) {}

  private static final Duration HOLDS_INTERVAL = Duration.ofSeconds(10);

  private final Ground ground = Ground.machine();
  private final PeakThrottling holds = new PeakThrottling();
  private final StopList started = new StopList();
  private final String datacenter;
  private final SlowdownEstimate slowdown;
  private final AdmissionControl admission;
  private final CqlEndpoint endpoint;
  private final NodeAddress address;

  /** Never sampled, so its window begins at the start. */
  private final RecentRequests requests;

  /**
   * Connects to the database and starts listening. Blocks.
   *
   * @param config must have an endpoint
   * @param connection its login only lists the database's nodes and tables; drivers bring their own
   * @throws WeirException {@code DATABASE_UNREACHABLE}, {@code CONFIG_INVALID}, {@code PORT_TAKEN};
   *     nothing is left running
   */
  public CqlTrial(NodeConfig config, StoreConnection connection) {
    try {
      EventLoops loops = started.add(EventLoops.start("weir-server"));
      var topology = started.add(DatabaseTopology.open(connection));
      CqlEndpointFactory.requireMurmur3(topology.partitioner(), "it cannot be tried");
      datacenter = topology.datacenter();
      slowdown = new SlowdownEstimate(ground.ticker());
      var registry = new SimpleMeterRegistry();
      var metrics = new RequestMetrics(registry);
      var observers = new RequestObservers();
      observers.add(metrics);
      var alone =
          new CqlEndpoint.RegionView(
              config.identity().node(),
              Optional.empty(),
              () -> false,
              List::of,
              List::of,
              List::of,
              OtherRegions.Contacts.NONE);
      var retries = new RetryBudget(config.failover().retryCredit());
      var ring = new DriverRing(topology.session(), datacenter);
      admission =
          AdmissionControl.withoutNativePort(
              config.limits(),
              new AdmissionControl.Dependencies(ground.ticker(), new Random(0), (_, _) -> {}));
      started.add(
          PeriodicTask.schedule(
              loops.loop(0), PipelineTimer.TICK, PipelineTimer.TICK, admission::tick));
      endpoint =
          started.add(
              new CqlEndpoint(
                  config.cql().orElseThrow(),
                  alone,
                  CqlEndpointFactory.database(
                      connection, datacenter, topology::nodes, retries, ring, config.rack()),
                  admission,
                  config.security().load(ground.wall()),
                  loops,
                  new CqlEndpoint.Instruments(registry, observers, Optional.of(slowdown)),
                  ground.ticker(),
                  ground.wall()));
      requests =
          new RecentRequests(metrics, Optional.of(CqlViewMapper.saving(endpoint)), ground.ticker());
      started.add(
          PeriodicTask.start("weir-holds", HOLDS_INTERVAL, HOLDS_INTERVAL, this::throttleReports));
      setRules(config.rules());
      address = endpoint.start();
      started.add(() -> endpoint.drain(config.drainTimeout()));
    } catch (RuntimeException e) {
      started.close();
      throw e;
    }
  }

  private void setRules(List<Rule> rules) {
    for (Rule rule : rules) {
      endpoint
          .rules()
          .problemOf(rule.target())
          .ifPresent(problem -> {
            throw WeirException.invalid("cql.rules: " + problem);
          });
    }
    endpoint.rules().set(rules);
  }

  /** Returns the address that drivers connect to. */
  public NodeAddress address() {
    return address;
  }

  public String datacenter() {
    return datacenter;
  }

  /** Returns the counts so far, also after {@link #close}. */
  public Report report() {
    // The savings come first, so that none exceeds the reads.
    List<SlowdownEstimate.Saving> slower = slowdown.savings(endpoint.saved());
    return new Report(
        CqlViewMapper.of("trial", address, endpoint), requests.view(), slower, throttleReports());
  }

  private List<ThrottledView> throttleReports() {
    return holds.update(
        ThrottledViewMapper.of(datacenter, admission.throttleReports()), ground.ticker().nanos());
  }

  /** Finishes the running requests, then stops. Blocks. */
  @Override
  public void close() {
    started.close();
  }
}

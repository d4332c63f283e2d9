package dev.weir.node.server.wiring;

import dev.weir.client.transport.Ground;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.StopList;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.proxy.coalesce.SlowdownEstimate;
import dev.weir.node.proxy.rules.Rule;
import dev.weir.node.server.Node;
import dev.weir.node.server.admin.CqlView;
import dev.weir.node.server.admin.RecentRequests;
import dev.weir.node.server.admin.ThrottledView;
import dev.weir.node.server.admin.TrafficView;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.operations.CqlViewMapper;
import dev.weir.node.server.operations.PeakThrottling;
import dev.weir.node.server.operations.ThrottledViewMapper;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Runs a proxy and sums up its traffic since the start, so that a user can see what Weir would
 * save.
 */
public final class CqlTrial implements AutoCloseable {
  /**
   * What the endpoint has seen since its start.
   *
   * @param slower the reads that coalescing would save if the database were slower
   * @param savedWrites the writes that have left in another write's batch
   * @param measuredWrites an estimate of those that would have
   */
  public record Report(
      CqlView reads,
      TrafficView traffic,
      List<SlowdownEstimate.Saving> slower,
      List<ThrottledView> throttleReports,
      long savedWrites,
      long measuredWrites) {}

  private static final Duration HOLDS_INTERVAL = Duration.ofSeconds(10);

  private final Ground ground = Ground.machine();
  private final PeakThrottling holds = new PeakThrottling();
  private final StopList started = new StopList();
  private final SlowdownEstimate slowdown = new SlowdownEstimate(ground.ticker());
  private final Node node;
  private final String datacenter;

  /** Never sampled, so its window begins at the start. */
  private final RecentRequests requests;

  /**
   * Connects to the database and starts listening. Blocks.
   *
   * @param config a proxy's
   * @throws WeirException {@code DATABASE_UNREACHABLE}, {@code CONFIG_INVALID}, {@code PORT_TAKEN};
   *     nothing is left running
   */
  public CqlTrial(NodeConfig config) {
    node = started.add(Node.startTrial(config, slowdown));
    datacenter = node.datacenter();
    try {
      checkRules(config.rules());
      requests =
          new RecentRequests(
              node.core().requestMetrics(),
              Optional.of(CqlViewMapper.saving(node.endpoint())),
              ground.ticker());
      started.add(
          PeriodicTask.start("weir-holds", HOLDS_INTERVAL, HOLDS_INTERVAL, this::throttleReports));
    } catch (RuntimeException e) {
      started.close();
      throw e;
    }
  }

  private void checkRules(List<Rule> rules) {
    for (Rule rule : rules) {
      node.endpoint()
          .rules()
          .problemOf(rule.target())
          .ifPresent(problem -> {
            throw WeirException.invalid("cql.rules: " + problem);
          });
    }
  }

  /** Returns the address that drivers connect to. */
  public NodeAddress address() {
    return node.cqlAddress().orElseThrow();
  }

  public NodeAddress adminAddress() {
    return node.adminAddress();
  }

  /** See {@link Node#consoleLink}. */
  public Optional<String> consoleLink() {
    return node.consoleLink();
  }

  public String datacenter() {
    return datacenter;
  }

  /** Returns the counts so far, also after {@link #close}. */
  public Report report() {
    // The savings come first, so that none exceeds the reads.
    List<SlowdownEstimate.Saving> slower = slowdown.savings(node.endpoint().saved());
    return new Report(
        CqlViewMapper.of("trial", address(), node.endpoint()),
        requests.view(),
        slower,
        throttleReports(),
        node.endpoint().savedWrites(),
        node.endpoint().measuredWrites());
  }

  private List<ThrottledView> throttleReports() {
    return holds.update(
        ThrottledViewMapper.of(datacenter, node.core().stages().admission().throttleReports()),
        ground.ticker().nanos());
  }

  /** Finishes the running requests, then stops. Blocks. */
  @Override
  public void close() {
    started.close();
  }
}

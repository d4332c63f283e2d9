package dev.weir.node.copy;

import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toSet;

import dev.weir.client.transport.Ground;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.region.failover.bridge.NodeReport;
import dev.weir.node.region.failover.bridge.RegionBridge;
import dev.weir.node.region.ownership.MemberPhase;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.wiring.CopyService;
import dev.weir.node.server.wiring.NodeCore;
import java.util.Map;
import java.util.Set;

/**
 * The entry point of the table copy module, which the node loads as a service. Builds the {@link
 * CopyPoller} from the node's parts.
 */
public final class CopyProvider implements CopyService {

  @Override
  public Worker create(Parts node) {
    NodeConfig config = node.config();
    Ground ground = node.ground();
    var host =
        new CopyHost(
            config.identity().node().name(),
            config.identity().region().name(),
            config.copy(),
            node.store().connection(),
            node.store().connection().tls().isPresent()
                || config.security().endpoint().tls().isPresent(),
            node.store().topology().known(),
            node.endpoint().mirror(),
            NodeMessageCopy.create(config, node.core(), node.store(), ground),
            () -> servingDrivers(node.core()),
            () -> node.bridge().map(CopyProvider::servingElsewhere).orElse(Endpoints.NONE),
            config.cql().orElseThrow().requestTimeout(),
            CopyClock.sleeping(ground.wall(), ground.ticker()::nanos),
            ground.random());
    return new CopyPoller(host, node.store(), node.registry());
  }

  private static Endpoints servingDrivers(NodeCore core) {
    Map<Boolean, Set<String>> byServing =
        core.ownership().members().stream()
            .filter(each -> each.cql().isPresent() && each.present() && each.foreign().isEmpty())
            .collect(
                partitioningBy(
                    each -> each.phase() == MemberPhase.SERVING,
                    mapping(each -> each.member().node().name(), toSet())));
    return new Endpoints(
        byServing.getOrDefault(true, Set.of()), byServing.getOrDefault(false, Set.of()));
  }

  /** A drained node publishes no endpoint, so each one counts in a region that has endpoints. */
  private static Endpoints servingElsewhere(RegionBridge bridge) {
    return new Endpoints(
        bridge.remoteEndpoints().stream().map(endpoint -> endpoint.node().name()).collect(toSet()),
        bridge.remoteRegions().all().stream()
            .flatMap(region -> region.digest().stream())
            .filter(digest -> !digest.endpoints().isEmpty())
            .flatMap(digest -> digest.nodes().stream())
            .filter(NodeReport::draining)
            .map(report -> report.node().name())
            .collect(toSet()));
  }
}

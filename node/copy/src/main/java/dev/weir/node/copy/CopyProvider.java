package dev.weir.node.copy;

import dev.weir.client.Ground;
import dev.weir.node.CopyService;
import dev.weir.node.NodeCore;
import dev.weir.node.config.NodeConfig;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.failover.bridge.RegionBridge;
import dev.weir.node.ownership.MemberPhase;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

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
            node.store().topology().known(),
            node.endpoint().mirror(),
            NodeMessageCopy.create(config, node.core(), node.store(), ground),
            () -> servingDrivers(node.core()),
            () -> servingElsewhere(node.bridge()),
            config.cql().orElseThrow().requestTimeout(),
            CopyClock.sleeping(ground.wall(), ground.ticker()::nanos),
            ground.random());
    return new CopyPoller(host, node.store(), node.registry());
  }

  private static Set<String> servingDrivers(NodeCore core) {
    return core.ownership().members().stream()
        .filter(each -> each.cql().isPresent() && each.present())
        .filter(each -> each.phase() == MemberPhase.SERVING && each.foreign().isEmpty())
        .map(each -> each.member().node().name())
        .collect(Collectors.toSet());
  }

  private static Set<String> servingElsewhere(Optional<RegionBridge> bridge) {
    return bridge.stream()
        .flatMap(some -> some.remoteEndpoints().stream())
        .map(endpoint -> endpoint.node().name())
        .collect(Collectors.toSet());
  }
}

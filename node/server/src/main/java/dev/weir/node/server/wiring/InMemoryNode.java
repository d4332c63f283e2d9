package dev.weir.node.server.wiring;

import dev.weir.client.transport.Ground;
import dev.weir.node.chat.store.Store;
import dev.weir.node.chat.store.lease.LeaseTable;
import dev.weir.node.database.overrides.OverrideSet;
import dev.weir.node.database.overrides.OverrideStore;
import dev.weir.node.database.overrides.RegionOverride;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.region.ownership.SharedMap;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.config.NodePlatform;
import dev.weir.node.server.port.ProtocolServer;
import dev.weir.topology.NodeAddress;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A node with real threads and a client port, but without a database, for tests and benchmarks. It
 * has no admin port, bridge or CQL endpoint.
 */
public final class InMemoryNode implements AutoCloseable {
  private final NodeCore core;
  private final ProtocolServer server;
  private final NodeAddress address;

  /**
   * Starts a node. Blocks until it listens.
   *
   * @throws dev.weir.messages.WeirException {@code PORT_TAKEN}; nothing is left running
   */
  public InMemoryNode(NodeConfig config, Store store, LeaseTable leases) {
    core =
        NodeCore.start(
            config,
            new NodePlatform(
                Ground.machine(),
                PeriodicTask::newThread,
                store,
                Optional.of(new NodePlatform.Chat(store, leases)),
                new NoOverrides(),
                SharedMap.join(
                    config.cluster(), config.identity().region(), config.identity().node()),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT)));
    server = new ProtocolServer(core.acceptor());
    try {
      address = server.start();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    core.announce(address, config.adminListen());
  }

  /** Returns the client address, with the port actually bound. */
  public NodeAddress address() {
    return address;
  }

  /** Returns the node's logic, which reports its state. */
  public NodeCore core() {
    return core;
  }

  /** Breaks the clients' connections as a crash does, then stops. */
  @Override
  public void close() {
    server.abort();
    server.close();
    core.close();
  }

  /** Overrides arrive only through an admin port or a bridge. */
  private static final class NoOverrides implements OverrideStore {
    @Override
    public CompletionStage<OverrideSet> read() {
      return CompletableFuture.completedStage(OverrideSet.NONE);
    }

    @Override
    public CompletionStage<?> write(RegionOverride override) {
      return CompletableFuture.completedStage(override);
    }
  }
}

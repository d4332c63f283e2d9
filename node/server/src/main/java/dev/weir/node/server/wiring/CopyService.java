package dev.weir.node.server.wiring;

import dev.weir.client.transport.Ground;
import dev.weir.node.chat.store.CqlStore;
import dev.weir.node.proxy.CqlEndpoint;
import dev.weir.node.region.failover.bridge.RegionBridge;
import dev.weir.node.server.admin.AdminServer;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.operations.telemetry.CopyEvent;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets a node take part in {@code weir copy}, which copies tables while applications write to them.
 * The module {@code weir-copy} provides it through {@link java.util.ServiceLoader}, so that the
 * server compiles without the copy.
 */
public interface CopyService {

  /** The running parts of a node that a copy uses. */
  record Parts(
      NodeConfig config,
      NodeCore core,
      CqlStore store,
      CqlEndpoint endpoint,
      Optional<RegionBridge> bridge,
      MeterRegistry registry,
      Ground ground) {}

  /** One node's work for the copies of its region. */
  interface Worker extends AutoCloseable {
    /**
     * Joins an active copy, and watches for later ones. Blocks.
     *
     * @param serving whether the endpoint listens already, so that the copy has missed writes
     */
    void start(boolean serving);

    /** Returns the tables of all regions' finished copies, once they are read. Does not block. */
    Optional<Set<String>> readOnlyTables();

    /** Adds the routes under {@code /copy}. */
    void serve(AdminServer admin);

    /** Returns the steps that this node has recorded since the last call. Does not block. */
    List<CopyEvent> takeEvents();

    /** Leaves the copy. Call it after the endpoint has drained. Blocks. */
    @Override
    void close();
  }

  /** Sends no statement until {@link Worker#start}. */
  Worker create(Parts node);
}

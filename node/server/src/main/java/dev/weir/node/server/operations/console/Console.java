package dev.weir.node.server.operations.console;

import dev.weir.node.server.admin.AdminServer;
import dev.weir.node.server.admin.DatabaseNodeView;
import dev.weir.node.server.operations.advice.Advice;
import dev.weir.node.server.operations.telemetry.DeploymentSnapshot;
import dev.weir.topology.NodeAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the operators' live status page at {@code /} and its data at {@code /console/events}. */
public final class Console implements AutoCloseable {

  private final EventStreams streams;

  /**
   * What the page shows. The suppliers must not block.
   *
   * @param contact this node's client address, for the commands that need it
   * @param cql this node's address for drivers; empty without a CQL endpoint
   * @param snapshot returns the same object until there is a newer one
   * @param advice worst first
   * @param proxy whether the node is only a CQL endpoint, which has no channels and stores no rules
   */
  public record Sources(
      Banner banner,
      NodeAddress contact,
      Optional<NodeAddress> cql,
      Supplier<DeploymentSnapshot> snapshot,
      Supplier<List<Advice>> advice,
      Supplier<List<DatabaseNodeView>> databaseNodes,
      HotChannelNames names,
      boolean proxy) {}

  /** Adds the console's routes to the admin port. Blocks while it reads the page's files. */
  public Console(AdminServer admin, Sources sources, InstantSource wall) {
    streams = new EventStreams(new PageTables(sources)::newest, admin.digests(), wall);
    ConsoleFiles.read().forEach(admin::addPublicFile);
    admin.add("/console/events", streams::open);
  }

  @Override
  public void close() {
    streams.close();
  }
}

package dev.weir.node.server.wiring;

import dev.weir.client.transport.Ground;
import dev.weir.messages.Call;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.Deadline;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.Ticker;
import dev.weir.node.chat.store.PendingStore;
import dev.weir.node.database.ProxyDatabase;
import dev.weir.node.server.admin.AdminServer;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.operations.DatabaseNodes;
import dev.weir.node.server.operations.advice.Advice;
import dev.weir.node.server.operations.console.Console;
import dev.weir.node.server.operations.console.HotChannelNames;
import dev.weir.node.server.operations.telemetry.DeploymentSnapshot;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Connects the web console to a running node.
 *
 * @param listening the client port's bound address
 * @param cql the address for drivers; empty without a CQL endpoint
 * @param messages empty on a proxy
 */
public record NodeConsole(
    NodeConfig config,
    NodeAddress listening,
    Optional<NodeAddress> cql,
    DatabaseNodes database,
    Optional<PendingStore> messages,
    Ground ground) {

  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(1);

  public Console serve(
      AdminServer admin, Supplier<DeploymentSnapshot> snapshot, Supplier<List<Advice>> advice) {
    NodeAddress contact = config.advertise().orElse(listening);
    var sources =
        new Console.Sources(
            config.banner(),
            contact,
            cql,
            snapshot,
            advice,
            database::list,
            names(),
            config.isProxy());
    return new Console(admin, sources, ground.wall());
  }

  /**
   * Looks up channel names directly in the store, so that a viewer trips no breaker and reaches no
   * other node.
   */
  private HotChannelNames names() {
    Ticker ticker = ground.ticker();
    return new HotChannelNames(
        channels ->
            messages.isEmpty()
                ? CompletableFuture.failedFuture(ProxyDatabase.NO_MESSAGES)
                : messages
                    .get()
                    .channelNames(
                        new GetChannelNames(channels), Call.by(Deadline.in(LOOKUP_TIMEOUT, ticker)))
                    .thenApply(ChannelNames::names),
        ticker);
  }
}

package dev.weir.node.server.wiring;

import dev.weir.client.transport.Ground;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.chat.store.ActiveCopies;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.proxy.CqlEndpoint;
import dev.weir.node.region.failover.bridge.RegionBridge;
import dev.weir.node.region.ownership.SharedMap;
import dev.weir.node.server.admin.AdminServer;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.operations.telemetry.CopyEvent;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Connects {@code weir copy} to a running node. Only a node with a CQL endpoint takes part. */
public final class NodeCopy implements AutoCloseable {

  private static final String NO_JAR = "the jar weir-copy is not on the class path";

  /** The running parts of the node that a copy uses. */
  public record Parts(
      NodeCore core, DatabaseWait database, SharedMap map, Optional<RegionBridge> bridge) {}

  private final String node;
  private final DatabaseWait database;
  private final boolean hasEndpoint;
  private final Optional<ReadOnlyTableExchange> exchange;
  private final Optional<CopyService> service =
      ServiceLoader.load(CopyService.class, CopyService.class.getClassLoader()).findFirst();

  /** Empty until the store has opened. */
  private volatile Optional<CopyService.Worker> worker = Optional.empty();

  private volatile Optional<PeriodicTask> exchanging = Optional.empty();

  public NodeCopy(
      NodeConfig config,
      Parts parts,
      Optional<CqlEndpoint> cql,
      MeterRegistry registry,
      Ground ground) {
    this.node = config.identity().node().name();
    this.database = parts.database();
    this.hasEndpoint = cql.isPresent();
    // Other nodes never read the copy's state, so they would wait for it without end.
    boolean readsCopies = !config.isProxy() && service.isPresent();
    this.exchange =
        cql.map(endpoint ->
            new ReadOnlyTableExchange(
                parts.map().readOnlyTables(),
                () -> worker.flatMap(CopyService.Worker::readOnlyTables),
                () ->
                    readsCopies
                        && parts
                            .database()
                            .store()
                            .topology()
                            .filter(ActiveCopies::werePlannedIn)
                            .isPresent(),
                endpoint.mirror()));
    database.whenOpen(store ->
        worker =
            cql.map(endpoint ->
                    new CopyService.Parts(
                        config, parts.core(), store, endpoint, parts.bridge(), registry, ground))
                .flatMap(all -> service.map(found -> found.create(all))));
  }

  /** Joins an active copy. Call it before the endpoint listens. Blocks. */
  public void start() {
    if (service.isEmpty() && database.opened().filter(ActiveCopies::existIn).isPresent()) {
      throw new WeirException(
              ErrorCode.COPY_REFUSED,
              "a copy is active, or has finished, and its target would miss this node's writes: "
                  + NO_JAR)
          .withAdvice("Put the jar back into lib, or stop or reopen the copy at another node.");
    }
    boolean late = worker.isEmpty();
    database.whenOpen(_ -> worker.ifPresent(some -> some.start(late)));
    exchanging = exchange.map(ReadOnlyTableExchange::start);
  }

  /** Adds the {@code /copy} routes, which refuse requests until a worker replaces them. */
  public void serve(AdminServer admin) {
    Supplier<Object> refusal =
        () -> {
          throw new WeirException(ErrorCode.COPY_REFUSED, whyNot());
        };
    admin.requireInspect("/copy");
    admin.addJson("/copy", refusal);
    Stream.of("plan", "start", "pause", "stop", "compare", "turn", "finish", "reopen", "forget")
        .forEach(verb -> admin.addChange("/copy/" + verb, _ -> refusal.get()));
    database.whenOpen(_ -> worker.ifPresent(some -> some.serve(admin)));
  }

  private String whyNot() {
    if (!hasEndpoint) {
      return node + " has no CQL endpoint; ask a node with cql.listen";
    }
    return database.opened().isPresent() && service.isEmpty()
        ? NO_JAR
        : database.store().whyNoMessages().getMessage();
  }

  List<CopyEvent> takeEvents() {
    return worker.map(CopyService.Worker::takeEvents).orElse(List.of());
  }

  @Override
  public void close() {
    exchanging.ifPresent(PeriodicTask::close);
    worker.ifPresent(CopyService.Worker::close);
  }
}

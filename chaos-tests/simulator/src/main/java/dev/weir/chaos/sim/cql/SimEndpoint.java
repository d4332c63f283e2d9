package dev.weir.chaos.sim.cql;

import dev.weir.chaos.sim.cluster.LoopScheduler;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.kernel.SimHost;
import dev.weir.chaos.sim.kernel.SimNetwork;
import dev.weir.chaos.sim.kernel.SimTcpEndpoint;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.requests.InFlightSnapshot;
import dev.weir.node.proxy.CqlEndpoint;
import dev.weir.node.proxy.upstream.Database;
import dev.weir.node.proxy.upstream.PeerPools;
import dev.weir.node.region.failover.catchup.CatchUp;
import dev.weir.node.region.failover.decision.KnownStaleRows;
import dev.weir.node.region.failover.decision.RegionLock;
import dev.weir.node.server.port.ManualEventLoop;
import dev.weir.node.server.wiring.CqlEndpointFactory;
import dev.weir.node.server.wiring.NodeCore;
import dev.weir.topology.NodeAddress;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The production CQL endpoint of a simulated node. */
final class SimEndpoint {
  static final int PORT = 9_142;
  private static final Duration START_POLL = Duration.ofMillis(50);

  final SimNode node;
  final NodeAddress address;
  private final Deployment deployment;
  private final SimNetwork network;
  private final Database.Node contact;
  private final List<SimChannel> accepted = new ArrayList<>();
  private final List<SimChannel> fromNodes = new ArrayList<>();
  private MeterRegistry metrics = new SimpleMeterRegistry();
  private int channels;

  SimEndpoint(Deployment deployment, SimNode node) {
    this.deployment = deployment;
    this.node = node;
    this.network = deployment.cluster.network();
    this.address = new NodeAddress(node.address().host(), PORT);
    this.contact =
        PeerPools.node(
            node.config().identity().node(),
            address.host(),
            new InetSocketAddress(address.host(), PORT),
            ScriptedDatabase.datacenter(node.region()));
    network.place(address, node.host());
  }

  /** Starts the node and its endpoint, unless they run. */
  void start() {
    if (node.starts() == 0 || !node.host().isUp()) {
      node.start();
      awaitCore();
    }
  }

  private void awaitCore() {
    node.core()
        .ifPresentOrElse(
            this::serve, () -> node.host().timer(START_POLL.toNanos(), this::awaitCore));
  }

  private void serve(NodeCore core) {
    SimHost host = node.host();
    metrics = new SimpleMeterRegistry();
    accepted.clear();
    fromNodes.clear();
    EventLoops loops =
        EventLoops.simulated(
            Stream.<EventLoop>generate(() -> new HostLoop(host).loop)
                .limit(deployment.plan.loops())
                .toList(),
            () ->
                new Bootstrap()
                    .disableResolver()
                    .channelFactory(() -> channel(network.unconnected(host))));
    var database =
        new Database(
                contact.datacenter(),
                deployment.database::describeNodes,
                Optional.empty(),
                false,
                core.stages().budget(),
                deployment.database,
                node.config().rack())
            .withSchema(deployment.database);
    List<Database.Node> remote =
        deployment.endpoints(1 - node.region()).stream().map(each -> each.contact).toList();
    var factory =
        new CqlEndpointFactory(node.config(), core, loops, metrics, host.ticker(), host.wall());
    CqlEndpoint endpoint =
        factory.create(
            database,
            () -> Optional.of(Wire.saslToken("weir")),
            List::of,
            _ -> Optional.of(remote),
            Optional.empty());
    ChannelHandler acceptor = endpoint.startUnbound(contact.address());
    network.listen(
        address,
        host,
        socket -> {
          SimChannel channel = channel(socket);
          channel.pipeline().addLast(acceptor);
          accepted.add(channel);
          if (!socket.leadsTo(deployment.applicationHosts.get(node.region()))) {
            fromNodes.add(channel);
          }
          var _ = loops.loop(accepted.size() % loops.count()).register(channel);
        });
    factory.attach(endpoint, address);
    core.decision().ifPresent(each -> tellStaleRows(each.lock()));
    // The node's first announcement lacks the endpoint.
    core.announce(node.address(), node.config().adminListen());
  }

  /** The region's repair never ends in this simulation. */
  private void tellStaleRows(RegionLock lock) {
    lock.setStaleRows(
        new KnownStaleRows(lock.status().claims().outage(), deployment.database.staleRows));
    node.host().timer(CatchUp.TICK.toNanos(), () -> tellStaleRows(lock));
  }

  private SimChannel channel(SimTcpEndpoint socket) {
    return new SimChannel(this + "/" + channels++, network, socket, node.buffers());
  }

  /** Closes the connections that bring other nodes' statements, with their requests in flight. */
  void dropNodeConnections() {
    for (SimChannel channel : fromNodes) {
      var _ = channel.close();
    }
  }

  /** Returns the permits and buffers in use, by name. The map is empty on an idle node. */
  Map<String, Long> held() {
    InFlightSnapshot inFlight = node.core().orElseThrow().inFlightSnapshot();
    Map<String, Long> held = new TreeMap<>();
    held.put("requests in flight", (long) inFlight.requests());
    held.put("database permits", (long) inFlight.database());
    held.put("buffered bytes", gauge("weir.cql.buffered.bytes"));
    held.put(
        "permits of closed connections",
        gauge("weir.cql.connections") - accepted.stream().filter(SimChannel::isOpen).count());
    held.put("bytes of network buffers", node.bufferedBytes());
    held.values().removeIf(count -> count == 0);
    return held;
  }

  private long gauge(String name) {
    return (long) metrics.get(name).gauge().value();
  }

  @Override
  public String toString() {
    return node.host().name();
  }

  /** An event loop whose turns are events of a host. */
  private static final class HostLoop {
    final ManualEventLoop loop;
    private final LoopScheduler scheduler;

    HostLoop(SimHost host) {
      loop = new ManualEventLoop(host.ticker(), this::wake);
      scheduler = new LoopScheduler(host, loop::runTasks, loop::leftNanos);
    }

    private void wake() {
      scheduler.wake();
    }
  }
}

package dev.weir.chaos.bench;

import static dev.weir.chaos.bench.report.Threshold.atLeast;
import static dev.weir.chaos.bench.report.Threshold.atMost;

import dev.weir.chaos.bench.fanout.CannedDatabase;
import dev.weir.chaos.bench.fanout.ServerProcess;
import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.CpuTime;
import dev.weir.chaos.bench.load.LoadGenerator;
import dev.weir.chaos.bench.load.OpenLoopLoad;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.rival.BareConnections;
import dev.weir.chaos.bench.rival.CheckedReads;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares a node's CQL endpoint with servers that only move bytes: HAProxy and {@link
 * CannedDatabase}. The client decodes nothing, and a server's CPU time leaves out its JIT
 * compilers.
 */
final class ProxyTrial implements AutoCloseable {
  private static final RoundPlan SATURATED = new RoundPlan(12, Duration.ofSeconds(1), 30);
  private static final RoundPlan PACED = new RoundPlan(12, Duration.ofSeconds(2), 1);
  private static final RoundPlan TOGETHER = new RoundPlan(12, Duration.ofSeconds(2), 15);
  private static final int CHANNELS = 2_000;
  private static final int IN_FLIGHT = 64;

  /** A TCP proxy pays for each packet, so few busy connections cost it least. */
  private static final List<Integer> CONNECTIONS = List.of(8, 1, IN_FLIGHT);

  private static final int HOT_READERS = 1_000;
  private static final int HOT_CONNECTIONS = 50;
  private static final int MANY_CONNECTIONS = 10_000;
  private static final double READ_RATE = 400;
  private static final double MANY_CONNECTIONS_RATE = 4_000;
  private static final NodeAddress DATABASE = NodeAddress.parse(CqlSetup.DATABASE);
  private static final String HAPROXY = "haproxy";
  private static final String ECHO = "netty echo";

  /** A side, and the process whose CPU time it reports as the node's. */
  private record Server(String name, NodeAddress address, long pid) {}

  private final CommandContext context;
  private final BenchOptions options;
  private final CqlSetup setup;
  private final ReportBuilder report;
  private final Deque<Runnable> started = new ArrayDeque<>();

  ProxyTrial(CommandContext context, BenchOptions options, CqlSetup setup, ReportBuilder report) {
    this.context = context;
    this.options = options;
    this.setup = setup;
    this.report = report;
  }

  /** Reads of the real database that cannot coalesce, through Weir and through HAProxy. */
  void proxy() throws IOException {
    setup.fill(CHANNELS);
    var reads = new CheckedReads(setup.direct(), DATABASE, CHANNELS);
    List<Server> servers = withHaproxy(DATABASE);
    for (int connections : CONNECTIONS) {
      String label = "%d reads in flight over %s".formatted(IN_FLIGHT, count(connections));
      compare(label, SATURATED, new ClosedLoopLoad(IN_FLIGHT), reads, connections, servers)
          .ifPresent(pair ->
              pair.judge(
                  "proxy_cost_" + connections,
                  "server CPU per read",
                  ReportBuilder::nodeMicros,
                  atMost(1.2)));
    }
    double rate = options.perSecond().orElse(READ_RATE);
    compare(
            "%.0f reads/s".formatted(rate),
            PACED,
            new OpenLoopLoad(rate),
            reads,
            CONNECTIONS.getFirst(),
            servers)
        .ifPresent(pair -> {
          pair.judgePercentileFromSend("proxy_p50", 50, atMost(1.05));
          pair.judgePercentileFromSend("proxy_p99", 99, atMost(1.1));
        });
  }

  /** The same reads of a database that costs almost nothing, which shows the node's ceiling. */
  void canned() throws IOException {
    NodeAddress canned = startCanned().address();
    var reads = new CheckedReads(setup.direct(), canned, CHANNELS);
    List<Server> servers = withHaproxy(canned);
    for (int connections : CONNECTIONS) {
      String label = "%d canned reads in flight over %s".formatted(IN_FLIGHT, count(connections));
      compare(label, SATURATED, new ClosedLoopLoad(IN_FLIGHT), reads, connections, servers)
          .ifPresent(pair ->
              pair.judge(
                  "canned_" + connections,
                  "reads per server CPU second",
                  round -> 1 / ReportBuilder.nodeMicros(round),
                  atLeast(0.8)));
    }
  }

  /** Coalesced reads of the real database, beside a server that has the same page in a buffer. */
  void echo() throws IOException {
    Server echo = startCanned();
    var reads = new CheckedReads(setup.direct(), DATABASE, 1);
    List<Server> servers = startWeir(DATABASE);
    servers.add(echo);
    String label = "%d hot readers over %s".formatted(HOT_READERS, count(HOT_CONNECTIONS));
    compare(label, SATURATED, new ClosedLoopLoad(HOT_READERS), reads, HOT_CONNECTIONS, servers)
        .orElseThrow()
        .judge("echo_cost", "server CPU per answer", ReportBuilder::nodeMicros, atMost(1.2));
  }

  /** Two nodes take the same reads at once, and one of them has ten times the connections. */
  void connections() throws IOException {
    NodeAddress canned = startCanned().address();
    var reads = new CheckedReads(setup.direct(), canned, CHANNELS);
    Server few = startNode(count(MANY_CONNECTIONS / 10), CqlSetup.ownJars(), canned);
    Server many = startNode(count(MANY_CONNECTIONS), CqlSetup.ownJars(), canned);
    double rate = options.perSecond().orElse(MANY_CONNECTIONS_RATE);
    String label = "%.0f canned reads/s".formatted(rate);
    var results =
        rounds(TOGETHER, List.of(few, many))
            .runTogether(
                label,
                new OpenLoopLoad(rate),
                connect(few, reads, MANY_CONNECTIONS / 10),
                connect(many, reads, MANY_CONNECTIONS));
    report
        .add(label, results)
        .divide(many.name(), few.name())
        .judge("connections_cost", "node CPU per read", ReportBuilder::nodeMicros, atMost(1.2));
  }

  private static String count(int connections) {
    return connections + (connections == 1 ? " connection" : " connections");
  }

  /** Runs the rounds. Returns Weir and its rival, if that has run. */
  private Optional<ReportBuilder.Pair> compare(
      String label,
      RoundPlan plan,
      LoadGenerator load,
      CheckedReads reads,
      int connections,
      List<Server> servers) {
    AlternatingRounds rounds = rounds(plan, servers);
    List<Contender> sides =
        servers.stream().map(server -> connect(server, reads, connections)).toList();
    ReportBuilder.Load results = report.add(label, rounds.run(label, load, sides));
    report.warn(rounds.warnings());
    return !List.of(HAPROXY, ECHO).contains(servers.getLast().name())
        ? Optional.empty()
        : Optional.of(results.divide(servers.getFirst().name(), servers.getLast().name()));
  }

  private AlternatingRounds rounds(RoundPlan plan, List<Server> servers) {
    return new AlternatingRounds(
        options.plan(plan),
        side ->
            new CpuTime.Meter(
                servers.stream()
                    .filter(each -> each.name().equals(side.name()))
                    .map(Server::pid)
                    .toList(),
                setup.bare().meter().database(),
                false),
        setup::databaseQueries,
        context.ticker(),
        BenchScenario.progress(context));
  }

  private Contender connect(Server server, CheckedReads reads, int count) {
    var connections = new BareConnections(server.address(), count);
    started.push(connections::close);
    return new Contender(server.name(), reads.over(connections));
  }

  private List<Server> withHaproxy(NodeAddress database) throws IOException {
    List<Server> servers = startWeir(database);
    ServerProcess.haproxy(database)
        .ifPresentOrElse(
            process -> servers.add(keep(HAPROXY, process)),
            () -> report.warn(List.of("haproxy is not on the PATH, so its side is skipped")));
    return servers;
  }

  private List<Server> startWeir(NodeAddress database) {
    List<Server> servers = new ArrayList<>();
    servers.add(startNode(SideBySideSetup.WEIR, CqlSetup.ownJars(), database));
    options.baseline().ifPresent(jars -> servers.add(startNode("baseline build", jars, database)));
    return servers;
  }

  private Server startNode(String name, Path jars, NodeAddress database) {
    CqlSetup.Endpoint endpoint =
        setup.start(
            jars,
            Map.of(
                "database.contact-points",
                database.toString(),
                "cql.connections",
                Integer.toString(2 * MANY_CONNECTIONS)));
    started.push(() -> setup.stop(endpoint));
    return new Server(name, NodeAddress.parse(endpoint.address()), setup.pid(endpoint));
  }

  private Server startCanned() throws IOException {
    setup.fill(1);
    var page = new CheckedReads(setup.direct(), DATABASE, 1);
    return keep(ECHO, CannedDatabase.start(DATABASE, page.statementId(), page.firstPage()));
  }

  private Server keep(String name, ServerProcess process) {
    started.push(process::close);
    return new Server(name, process.address(), process.pid());
  }

  @Override
  public void close() {
    started.forEach(Runnable::run);
  }
}

package dev.weir.node.cli;

import dev.weir.messages.WeirException;
import dev.weir.node.Node;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.config.NodeConfig;
import dev.weir.node.foundation.config.ConfigFile;
import dev.weir.node.operations.logging.LogSetup;
import dev.weir.node.systemd.SystemdNotifier;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code weir node}: runs a node in this process until a signal stops it. */
@Command(
    name = "node",
    header = "Runs one node.",
    description = {
      "The node connects to the configured ScyllaDB or Cassandra. With --embedded it starts its"
          + " own Cassandra instead.",
      "",
      "Prints a line that begins with 'ready' once it serves. On Ctrl-C or SIGTERM it completes"
          + " the requests in flight and exits. The log goes to standard error.",
    },
    footer = {
      "  weir config example > node.yaml         every setting, explained",
      "  weir node --config node.yaml",
      "  weir node --embedded --data ./data      a node for development",
    })
final class NodeCommand implements CliCommand {

  /** Exceeds the maximum of {@link NodeConfig#longestDrain}, 20 minutes. */
  private static final Duration LONGEST_STOP = Duration.ofMinutes(25);

  private static final Logger log = LoggerFactory.getLogger(NodeCommand.class);
  private static final String DNS_CACHE_SECONDS = "1";

  @Mixin private ConfigOptions configOptions = new ConfigOptions();

  @Option(names = "--embedded", description = "Start an embedded Cassandra. Needs --data.")
  private boolean embedded;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data directory of the embedded Cassandra.")
  private @Nullable Path data;

  @Option(
      names = "--until-input-ends",
      hidden = true,
      description = "Stop when standard input ends, so that the node never outlives its parent.")
  private boolean untilInputEnds;

  @Option(
      names = "--sysexits",
      description =
          "Exit with 78 if the configuration is unreadable or invalid, so that a supervisor can"
              + " stop restarting.")
  private boolean sysexits;

  @Override
  public int run(CommandContext context) throws IOException, InterruptedException {
    shortenDnsCaching();
    if (embedded == (data == null)) {
      throw WeirException.invalid("--embedded and --data DIR must be given together");
    }
    NodeConfig config;
    try {
      config = configure(context);
    } catch (WeirException e) {
      if (!sysexits) {
        throw e;
      }
      context.output().failure(e, "weir node");
      return ExitStatus.CONFIG;
    }
    LogSetup.configure(config.logFormat(), config.logLevel());
    CountDownLatch stop = new CountDownLatch(1);
    try (var _ = context.onInterrupt(stop::countDown, LONGEST_STOP).keepingStatus()) {
      if (untilInputEnds) {
        // On a virtual thread, the read would hold a carrier for the node's whole life.
        Thread.ofPlatform().daemon().name("weir-input").start(() -> awaitEndOfInput(context, stop));
      }
      serve(context, config, stop);
    }
    return ExitStatus.OK;
  }

  private NodeConfig configure(CommandContext context) {
    Optional<ConfigFile> file = configOptions.file();
    Map<String, String> flags = configOptions.flags();
    return embedded
        ? EmbeddedNode.configure(file, context.environment(), flags)
        : NodeConfig.read(file, context.environment(), flags);
  }

  /**
   * Shortens the JVM's DNS caching, by default 30 s for addresses and 10 s for failures. Restarted
   * hosts change their address, and new nodes start before DNS knows them. Call before the first
   * lookup.
   */
  private static void shortenDnsCaching() {
    Security.setProperty("networkaddress.cache.ttl", DNS_CACHE_SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", DNS_CACHE_SECONDS);
  }

  private void serve(CommandContext context, NodeConfig config, CountDownLatch stop)
      throws InterruptedException {
    SystemdNotifier systemd = new SystemdNotifier(context.environment());
    systemd.starting(config.longestStartWait());
    if (data != null) {
      try (EmbeddedNode both = EmbeddedNode.start(config, data)) {
        announce(context.output(), config, both.node());
        awaitStop(systemd, config, both.node(), stop);
      }
    } else {
      try (Node node = Node.startCancellable(config, () -> stop.getCount() == 0)) {
        announce(context.output(), config, node);
        awaitStop(systemd, config, node, stop);
      } catch (CancellationException _) {
        log.info("stopped while waiting for the database");
      }
    }
  }

  private static void awaitStop(
      SystemdNotifier systemd, NodeConfig config, Node node, CountDownLatch stop)
      throws InterruptedException {
    systemd.ready("serving clients at " + node.address());
    stop.await();
    systemd.stopping(config.longestDrain());
  }

  /**
   * Prints the ready line. The node keeps serving if standard output is closed or its disk is full.
   */
  private static void announce(Output output, NodeConfig config, Node node) {
    print(output, config, node);
    try {
      output.flush();
    } catch (Output.Closed | WeirException e) {
      log.warn("cannot print the ready line: {}", e.getMessage());
    }
  }

  private static void print(Output output, NodeConfig config, Node node) {
    if (output.isJson()) {
      Map<String, Object> ready = new LinkedHashMap<>();
      ready.put("ready", true);
      ready.put("node", config.identity().node().toString());
      ready.put("region", config.identity().region().toString());
      ready.put("listen", node.address().toString());
      ready.put("admin", node.adminAddress().toString());
      node.cqlAddress().ifPresent(address -> ready.put("cql", address.toString()));
      output.json(ready);
    }
    output.line(
        "ready: node %s of region %s serves clients at %s, operators at %s://%s/readyz?verbose"
            .formatted(
                config.identity().node(),
                config.identity().region(),
                node.address(),
                config.isEncrypted() ? "https" : "http",
                node.adminAddress()));
    node.cqlAddress()
        .ifPresent(address ->
            output.line(
                "  CQL endpoint at %s; weir cql report shows its figures".formatted(address)));
    output.line(
        config.insecure()
            ? "  insecure: no encryption, no authentication; for closed test networks only"
            : config.isProtected()
                ? "  protected by TLS and authentication"
                : "  reachable only from this machine (loopback); see docs/operations/security.md");
  }

  private static void awaitEndOfInput(CommandContext context, CountDownLatch stop) {
    try {
      var _ = context.in().transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // A read error counts as the end of the input.
    } finally {
      stop.countDown();
    }
  }
}

package dev.weir.chaos.demo;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.messages.Ticker;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.ProgressLine;
import dev.weir.node.cli.command.WeirHome;
import dev.weir.node.operations.logging.LogFormat;
import dev.weir.node.operations.logging.LogLevel;
import dev.weir.node.operations.logging.LogSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code weir demo}: runs two regions on this machine. */
@Command(
    name = "demo",
    header = "Runs two regions on this machine, under load.",
    description = {
      "Starts the regions eu and us, each with a Cassandra and two nodes as separate processes."
          + " Then runs a chat load with one hot channel and prints its rates and latency. Ctrl-C"
          + " stops all processes. Each node has a CQL endpoint for your own driver.",
      "",
      "On a terminal, a prompt lets you inject faults and watch the failover. Type help there.",
      "",
      "The first run takes half a minute longer, to build the database's start-up cache.",
    },
    footer = {
      "  weir demo                                    a prompt; without a terminal, until Ctrl-C",
      "  printf 'kill eu-db\\n' | weir demo --prompt   scripted; stops at the end of the input",
      "  weir demo --for 20s --report r.json          unattended; exits with 0 only if there were",
      "                                               reads and appends, and no errors",
      "  weir history announcements --limit 5         in a second terminal",
    })
public final class DemoCommand implements CliCommand {

  private static final int DEFAULT_RATE = 150;

  @Option(names = "--for", paramLabel = "DURATION", description = "Stop after this time.")
  private @Nullable Duration duration;

  @Option(names = "--report", paramLabel = "FILE", description = "Write the measurements as JSON.")
  private @Nullable Path report;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Requests per second in each region, 0 for none (default: " + DEFAULT_RATE + ").")
  private int rate = DEFAULT_RATE;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for databases, configurations and logs (default: in the build or cache"
              + " directory).")
  private @Nullable Path data;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "Port of the first node; the other ports follow from it (default: 7400).")
  private int basePort = DemoPlan.BASE_PORT;

  @Option(
      names = "--network",
      paramLabel = "127.X.Y",
      description = "Address prefix of the databases and CQL endpoints (default: 127.0.1).")
  private String network = DemoPlan.NETWORK;

  @Option(
      names = "--apart",
      description =
          "Run each process in its own network namespace, so that links can be cut. Needs root.")
  private boolean apart;

  @Option(
      names = "--proxied",
      description = "Put a proxy in front of each database, so that errors can be injected.")
  private boolean proxied;

  @Option(names = "--prompt", description = "Read commands even without a terminal, or with --for.")
  private boolean prompt;

  @Option(
      names = "--instead",
      paramLabel = "DIR",
      hidden = true,
      description = "Classes that replace the nodes' own, to test planted bugs.")
  private @Nullable Path instead;

  @Override
  public int run(CommandContext context) throws IOException, InterruptedException {
    LogSetup.configure(LogFormat.TEXT, LogLevel.WARN);
    Path directory = data != null ? data : defaultDirectory(context);
    Output output = context.output();
    output.line("weir demo: two regions on this machine, each with its own database and two nodes");
    Thread main = Thread.currentThread();
    try (var _ = context.onInterrupt(main::interrupt);
        DemoTopology topology = topology(context.ticker());
        Demo demo =
            Demo.start(
                topology,
                instead == null ? ClusterTuning.SMALL : ClusterTuning.SMALL.patchedClasses(instead),
                rate,
                directory,
                context.ticker(),
                step -> output.note("  " + step + " …"))) {
      introduce(output, demo);
      boolean prompts = prompt || (context.isInteractive() && duration == null);
      if (prompts) {
        prompt(context, demo);
      }
      DemoReport result = prompts ? demo.report() : run(output, demo);
      if (report != null) {
        Files.writeString(report, result.json() + "\n");
      }
      conclude(output, result);
      // Errors are expected when the user injects faults.
      return prompts || result.isGood() ? ExitStatus.OK : ExitStatus.FAILED;
    }
  }

  /** Where the demo keeps its data without {@code --data}. */
  public static Path defaultDirectory(CommandContext context) {
    return new WeirHome(context.home()).workDirectory("demo");
  }

  private DemoTopology topology(Ticker ticker) {
    DemoTopology topology =
        apart ? DemoTopology.apart(ticker) : DemoTopology.together(basePort, network);
    return proxied ? topology.proxied() : topology;
  }

  private DemoReport run(Output output, Demo demo) throws InterruptedException {
    ProgressLine line = new ProgressLine(output);
    try {
      demo.watch(Optional.ofNullable(duration), line::show);
    } catch (InterruptedException _) {
      output.note("");
      output.note("ending …");
    }
    line.end();
    return demo.report();
  }

  private static void prompt(CommandContext context, Demo demo) {
    try (DemoMonitor _ = new DemoMonitor(demo, context.clock())) {
      new DemoPrompt(demo, context.output(), context.clock(), ZoneId.systemDefault())
          .run(context.in());
    } catch (InterruptedException _) {
      context.output().note("");
      context.output().note("ending …");
    }
  }

  private static void introduce(Output output, Demo demo) {
    output.line("");
    demo.inventory().forEach(line -> output.line("  " + line));
    output.line("");
    DemoEndpoints.instructions(demo.regions()).forEach(line -> output.line("  " + line));
    output.line("");
    output.line(
        "  console: http://%s/".formatted(demo.regions().getFirst().nodes().getFirst().admin()));
    output.line("  data and logs: " + demo.directory());
    output.line(
        "  up after %.1f s; in a second terminal: %s history announcements --limit 5"
            .formatted(demo.startedMillis() / 1_000.0, WeirHome.ofProcess().command()));
    output.line("");
    output.flush();
  }

  private static void conclude(Output output, DemoReport result) {
    if (output.isJson()) {
      output.json(result.values());
    }
    output.line(
        "%d reads (p50 %.1f ms, p99 %.1f ms), %d appends (p99 %.1f ms), %d errors%s"
            .formatted(
                result.total().reads(),
                result.total().readMillis(50),
                result.total().readMillis(99),
                result.total().appends(),
                result.total().appendMillis(99),
                result.total().errors(),
                result.total().errors() > 0 ? " " + result.total().errorsByCode() : ""));
  }
}

package dev.weir.chaos.drill;

import static dev.weir.node.foundation.text.ShellQuoting.quoted;

import dev.weir.chaos.cluster.AdminHttpClient;
import dev.weir.chaos.demo.DemoCommand;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.ShippedDrills;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.SecurityOptions;
import dev.weir.node.cli.command.WeirHome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A picocli mixin that selects a drill and the demo to run it on. */
final class DrillOptions {

  @Parameters(
      paramLabel = "NAME|FILE",
      completionCandidates = Names.class,
      description = "A name from weir drill ls, or a drill file.")
  private String drill = "";

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Override a key of the drill file. Repeatable.")
  private Map<String, String> set = new LinkedHashMap<>();

  @Option(
      names = "--demo",
      paramLabel = "DIR",
      description = "The demo's --data directory (default: the same as for weir demo).")
  private @Nullable Path demo;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "First port, if the drill starts a demo (default: 7400).")
  private @Nullable Integer basePort;

  @Option(
      names = "--network",
      paramLabel = "127.X.Y",
      description = "Database address prefix, if the drill starts a demo (default: 127.0.1).")
  private @Nullable String network;

  @Mixin private SecurityOptions securityOptions = new SecurityOptions();

  /**
   * Returns the client for the admin ports. For the demo it uses no TLS or credentials, because
   * those in the environment belong to another cluster.
   */
  AdminHttpClient port(CommandContext context, DrillSpec spec) {
    if (!spec.targetsDemo()) {
      var nodes = spec.targets().stream().flatMap(region -> region.clients().stream()).toList();
      return new AdminHttpClient(securityOptions.resolve(context, nodes));
    }
    if (!securityOptions.asGiven().isEmpty()) {
      throw WeirException.invalid(
          "the demo takes no%s; name your cluster with cluster.regions"
              .formatted(securityOptions.asGiven()));
    }
    return AdminHttpClient.PLAIN;
  }

  DrillSpec spec() {
    return DrillSpec.read(ShippedDrills.file(drill), set);
  }

  String drill() {
    return drill;
  }

  Path demo(CommandContext context) {
    return demo != null ? demo : DemoCommand.defaultDirectory(context);
  }

  /** Returns the options for a demo that the drill starts. */
  List<String> demoOptions() {
    List<String> options = new ArrayList<>();
    if (basePort != null) {
      options.addAll(List.of("--base-port", basePort.toString()));
    }
    if (network != null) {
      options.addAll(List.of("--network", network));
    }
    return options;
  }

  /** Returns the command line that repeats this run. */
  String command(Path report, boolean force) {
    StringBuilder command =
        new StringBuilder(WeirHome.ofProcess().command() + " drill run " + quoted(drill));
    set.forEach((key, value) -> command.append(" --set ").append(quoted(key + "=" + value)));
    if (demo != null) {
      command.append(" --demo ").append(quoted(demo.toString()));
    }
    demoOptions().forEach(option -> command.append(' ').append(option));
    command.append(securityOptions.asGiven()).append(force ? " --force" : "");
    return command.append(" --report ").append(quoted(report.toString())).toString();
  }

  /** The shipped drills' names, for shell completion. */
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return ShippedDrills.NAMES.iterator();
    }
  }
}

package dev.weir.node.cli.admin;

import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.CommandGroup;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.WatchOption;
import dev.weir.node.foundation.text.Durations;
import dev.weir.node.server.admin.OverrideResultView;
import dev.weir.node.server.admin.RegionsView;
import dev.weir.topology.Region;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code weir region}: shows all regions, and sets overrides, with which an operator evacuates a
 * region or declares it lost.
 */
@Command(
    name = "region",
    header = "Shows, evacuates and restores regions.",
    description =
        "Evacuating a region or declaring it lost sets an override. Overrides apply in every"
            + " region and survive restarts. The latest override for a region wins. Any node"
            + " accepts one, so use a node of a healthy region.",
    subcommands = {
      RegionCommands.RegionStatusCommand.class,
      RegionCommands.EvacuateCommand.class,
      RegionCommands.RestoreCommand.class,
      RegionCommands.DeclareLostCommand.class,
      RegionCommands.DeclareBackCommand.class,
      RegionCommands.ForgetCommand.class
    },
    footer = {
      "  weir region status",
      "  weir region evacuate eu --expires 2h",
      "  weir region restore eu",
    })
public final class RegionCommands extends CommandGroup {

  /** Validates the name, which becomes part of a URL. */
  private static String checked(String region) {
    try {
      return new Region(region).name();
    } catch (IllegalArgumentException e) {
      throw WeirException.invalid(String.valueOf(e.getMessage()));
    }
  }

  /** Sends an override to a node and prints the result. */
  private static int override(
      CommandContext context,
      AdminOptions adminOptions,
      String region,
      String action,
      String confirmation) {
    String by = context.user();
    String separator = action.contains("?") ? "&" : "?";
    String path =
        "/regions/%s/%s%sby=%s"
            .formatted(region, action, separator, URLEncoder.encode(by, StandardCharsets.UTF_8));
    try (RegionAdminClient admin = adminOptions.open(context)) {
      printResult(context.output(), admin.override(path), confirmation);
    }
    return ExitStatus.OK;
  }

  private static void printResult(Output output, OverrideResultView result, String confirmation) {
    if (output.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("region", result.region());
      json.put("order", RegionFormatter.json(result.order()));
      json.put("kept", result.kept());
      if (!result.explained().isEmpty()) {
        json.put("explained", result.explained());
      }
      output.json(json);
      return;
    }
    output.line(confirmation);
    if (!result.explained().isEmpty()) {
      output.line("  " + result.explained());
    }
    if (!result.kept()) {
      output.note(
          "weir: the override is active and sent to the other regions, but is not stored yet. That"
              + " happens when the database answers; until then, a restart of all nodes loses it."
              + " Proxies store it only with cql.failover: auto or region.");
    }
  }

  /** Shows all regions. */
  @Command(
      name = "status",
      header = "Shows the health, load and override of each region.",
      description = {
        "Shows one node's view. STATE is here (the local region), fresh (a digest arrived within"
            + " 3 s), stale or unknown. CAPACITY/S is the estimated capacity; see weir help region"
            + " evacuate.",
      },
      footer = {
        "  weir region status",
        "  weir region status --watch",
        "  weir region status -o json"
      })
  static final class RegionStatusCommand implements CliCommand {

    @Mixin private AdminOptions adminOptions = new AdminOptions();

    @Mixin private WatchOption watchOption = new WatchOption();

    @Override
    public int run(CommandContext context) throws InterruptedException {
      try (RegionAdminClient admin = adminOptions.open(context)) {
        return watchOption.run(
            context,
            () -> {
              RegionsView view = admin.regions();
              return output -> show(output, view);
            });
      }
    }

    private static int show(Output output, RegionsView view) {
      if (output.isJson()) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("seen_by", view.node());
        json.put("region", view.region());
        json.put("bridged", view.bridged());
        view.siteMaster().ifPresent(master -> json.put("site_master", master));
        json.put("regions", view.regions().stream().map(RegionFormatter::json).toList());
        view.failover().ifPresent(failover -> json.put("failover", failover));
        view.decision().ifPresent(decision -> json.put("decision", decision));
        json.put("warnings", RegionFormatter.warnings(view));
        output.json(json);
        return ExitStatus.OK;
      }
      RegionFormatter.printOverrides(output, view);
      RegionFormatter.warnings(view).forEach(output::line);
      view.decision()
          .ifPresent(decision -> RegionFormatter.printDecision(output, view.node(), decision));
      if (!view.bridged()) {
        output.note("%s has no bridge to other regions: see bridge.members".formatted(view.node()));
      }
      return ExitStatus.OK;
    }
  }

  /** Sends a region's requests to the others. */
  @Command(
      name = "evacuate",
      header = "Shifts a region's requests to the other regions, in steps.",
      description = {
        "The region's nodes keep running and forward a growing percentage of requests, in failover"
            + " order. The evacuation ends when it expires.",
        "",
        "The other regions need spare capacity for 1.2 times this region's request rate, or the"
            + " evacuation is refused. A region counts if it is fresh, has a healthy database and"
            + " is neither evacuated nor lost. A node's capacity follows Little's law: request"
            + " rate × concurrency limit / requests in flight. That estimate is at most ten times"
            + " the current rate, and at least 1,000/s.",
        "",
        "With --force, the other regions may answer OVERLOADED, also to their own clients.",
      },
      footer = {
        "  weir region evacuate eu --expires 2h",
        "  weir region evacuate eu --expires 30m --in-steps 1,10,50,100 --step 1m",
        "  weir region evacuate eu --expires 2h --in-steps 100 --force",
      })
  static final class EvacuateCommand implements CliCommand {

    @Mixin private AdminOptions adminOptions = new AdminOptions();

    @Parameters(paramLabel = "REGION", description = "Region name.")
    private String region = "";

    @Option(
        names = "--expires",
        paramLabel = "DURATION",
        required = true,
        description = "Time until the evacuation ends, at most 30d.")
    private Duration expires = Duration.ZERO;

    @Option(
        names = "--in-steps",
        paramLabel = "PERCENT",
        split = ",",
        description = "Percentage of requests forwarded in each step (default: 1,25,75,100).")
    private List<Integer> steps = new ArrayList<>(List.of(1, 25, 75, 100));

    @Option(
        names = "--step",
        paramLabel = "DURATION",
        description = "Duration of each step (default: 30s).")
    private Duration step = Duration.ofSeconds(30);

    @Option(names = "--force", description = "Proceed even if the other regions lack the capacity.")
    private boolean force;

    @Override
    public int run(CommandContext context) {
      List<String> percents = steps.stream().map(String::valueOf).toList();
      String action =
          "evacuate?expires_s=%d&steps=%s&step_ms=%d%s"
              .formatted(
                  expires.toSeconds(),
                  String.join(",", percents),
                  step.toMillis(),
                  force ? "&force" : "");
      String confirmation =
          "evacuating %s in steps of %s %%, %s each; expires in %s"
              .formatted(
                  region,
                  String.join(", ", percents),
                  Durations.format(step),
                  Durations.format(expires));
      return override(context, adminOptions, checked(region), action, confirmation);
    }
  }

  /** Ends an evacuation, or records that the region's database was repaired after an outage. */
  @Command(
      name = "restore",
      header = "Ends the evacuation of a region, or its catching up.",
      description = {
        "The region's nodes serve their clients again at once. If its database stayed up, it"
            + " already has the writes made in other regions.",
        "",
        "With cql.failover: auto or region, the region normally catches up by itself after an"
            + " outage. If it needs a repair by hand, note the number that weir region status"
            + " shows, repair the database, and then give that number to a node of the region."
            + " Weir does not check the repair.",
      },
      footer = {"  weir region restore eu", "  weir region restore eu --repaired 482913057"})
  static final class RestoreCommand implements CliCommand {

    @Mixin private AdminOptions adminOptions = new AdminOptions();

    @Parameters(paramLabel = "REGION", description = "Region name.")
    private String region = "";

    @Option(
        names = "--repaired",
        paramLabel = "OUTAGE",
        description = "The outage's number, noted before the repair began.")
    private Optional<Integer> repaired = Optional.empty();

    @Override
    public int run(CommandContext context) {
      String confirmation = "%s serves its own requests again".formatted(region);
      String action = "restore" + repaired.map(outage -> "?repaired=" + outage).orElse("");
      return override(context, adminOptions, checked(region), action, confirmation);
    }
  }

  /**
   * Removes a dead node's claim: the database row that records in which region it runs {@code
   * LOCAL_*} statements. A failover waits until the region's claims agree.
   */
  @Command(
      name = "forget",
      header = "Removes a dead node's claim, so that its region can fail over.",
      description =
          "With cql.failover: region, a crashed node blocks the region's switch until it starts"
              + " again. Use a node of the same region. If the forgotten node is only frozen or cut"
              + " off, reads can miss writes, and a lock can be granted twice.",
      footer = "  weir region forget eu eu-2 --yes-i-am-sure")
  static final class ForgetCommand implements CliCommand {

    @Mixin private AdminOptions adminOptions = new AdminOptions();

    @Parameters(index = "0", paramLabel = "REGION", description = "Region name.")
    private String region = "";

    @Parameters(index = "1", paramLabel = "NODE", description = "Node name.")
    private String node = "";

    @Option(
        names = "--yes-i-am-sure",
        description = "Confirm that its process has ended. Required.")
    private boolean sure;

    @Override
    public int run(CommandContext context) {
      if (!sure) {
        throw WeirException.invalid(
            "if %s still runs, reads can miss writes; add --yes-i-am-sure once its process has ended"
                .formatted(node));
      }
      String action = "forget?sure&node=" + URLEncoder.encode(node, StandardCharsets.UTF_8);
      return override(
          context,
          adminOptions,
          checked(region),
          action,
          "the claim of %s is removed".formatted(node));
    }
  }

  /** Declares a region lost. */
  @Command(
      name = "declare-lost",
      header = "Declares a region lost, so that writes stop waiting for it.",
      description = {
        "Use this for a long outage. Writes that require every region are then acknowledged"
            + " without the lost one.",
        "",
        "The lost region lacks those writes until hints or a repair deliver them. If it is only"
            + " cut off, it keeps serving without them. If the other regions fail first, the"
            + " writes are lost. Run weir region declare-back after the repair.",
      },
      footer = "  weir region declare-lost us --yes-i-am-sure")
  static final class DeclareLostCommand implements CliCommand {

    @Mixin private AdminOptions adminOptions = new AdminOptions();

    @Parameters(paramLabel = "REGION", description = "Region name.")
    private String region = "";

    @Option(names = "--yes-i-am-sure", description = "Accept the risk of losing writes. Required.")
    private boolean sure;

    @Override
    public int run(CommandContext context) {
      if (!sure) {
        throw WeirException.invalid(
            "writes that require every region will be acknowledged without %s, which lacks them"
                    .formatted(region)
                + " until it is repaired; add --yes-i-am-sure to accept this");
      }
      String confirmation =
          "%s is declared lost: writes that require every region do not wait for it";
      return override(
          context,
          adminOptions,
          checked(region),
          "declare-lost?sure",
          confirmation.formatted(region));
    }
  }

  /** Undoes {@code declare-lost}. */
  @Command(
      name = "declare-back",
      header = "Declares a lost region available again.",
      description =
          "Run this once the region's database is up, and hints are replayed or a repair is done."
              + " Writes that require every region then wait for it again.",
      footer = "  weir region declare-back us")
  static final class DeclareBackCommand implements CliCommand {

    @Mixin private AdminOptions adminOptions = new AdminOptions();

    @Parameters(paramLabel = "REGION", description = "Region name.")
    private String region = "";

    @Override
    public int run(CommandContext context) {
      String confirmation = "%s is declared available again".formatted(region);
      return override(context, adminOptions, checked(region), "declare-back", confirmation);
    }
  }
}

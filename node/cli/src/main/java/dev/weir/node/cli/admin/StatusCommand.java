package dev.weir.node.cli.admin;

import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.WatchOption;
import dev.weir.node.server.admin.MemberView;
import dev.weir.node.server.admin.NodeView;
import dev.weir.node.server.admin.ThrottledView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows a region's health. */
@Command(
    name = "status",
    header = "Shows a region's members, their ranges and their health.",
    description = {
      "The first lines show the local database's health. They also show the request rate, the"
          + " worst member's p99 and the errors of the last 10 s. These include the CQL"
          + " endpoint, whose reads, writes and saving follow.",
      "",
      "One node lists the members, and each member reports its own HEALTH at its admin port."
          + " STATE is up, DRAINING, RESTARTING or gone. A member that is gone is MISSING until it"
          + " returns or is drained, or for ten minutes after a clean stop.",
      "",
      "The database's nodes follow, each with the members' connections to it, and the worst state"
          + " and latency that a member sees. An EJECTED node is up, but failing or slow.",
      "",
      "With a bridge, a table of the remote regions follows. CLOCK OFFSET is how far a region's"
          + " clock is ahead.",
    },
    exitCodeList = {
      " 0:every present member is ready (a stopped node does not count)",
      " 1:a member is not ready, unreachable, cut off from its region, without its database, or"
          + " with another one; see also --strict",
      " 2:invalid command line",
      "69:no node answered",
    },
    footer = {
      "  weir status",
      "  weir status --watch --admin eu-1:7480,eu-2:7480",
      "  weir status -o json | jq '.members[] | select(.degraded)'",
    })
public final class StatusCommand implements CliCommand {

  @Mixin private AdminOptions adminOptions = new AdminOptions();

  @Mixin private WatchOption watchOption = new WatchOption();

  @Option(
      names = "--strict",
      description =
          "Also exit with 1 if a member is missing, or a database node is not up. Rules, throttled"
              + " partitions and callers' mistakes do not count; weir advise lists them.")
  private boolean strict;

  @Override
  public int run(CommandContext context) throws InterruptedException {
    try (RegionAdminClient region = adminOptions.open(context)) {
      return watchOption.run(
          context,
          () -> {
            NodeView seen = region.status();
            var statuses = region.statuses(seen);
            var report =
                new RegionStatusReport(
                    seen,
                    statuses,
                    region.regions().others(),
                    ThrottledView.merge(
                        region.held(
                            seen.members().stream().filter(MemberView::present).toList(),
                            statuses)));
            return output -> {
              int status = report.show(output);
              return strict && !report.isComplete() ? ExitStatus.FAILED : status;
            };
          });
    }
  }
}

package dev.weir.node.cli;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.admin.NodeView;
import dev.weir.node.admin.RegionView;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows a region's health. */
@Command(
    name = "status",
    header = "Shows a region: its members, what they own, how they are.",
    description = {
      "The first lines show the region's own database, and the requests, the worst member's p99 and"
          + " the errors of the last ten seconds.",
      "",
      "One node tells who is in its region; then each member is asked itself how it is. STATE is"
          + " up, DRAINING (it gives its ranges away), RESTARTING (it is back in a moment), or"
          + " gone; HEALTH is what the member says of itself.",
      "",
      "With a bridge to other regions, what the node knows of them follows: how many of their nodes"
          + " are ready, how they find their database, how old the newest digest is, how far their"
          + " clock is ahead, how many hot channels they told of.",
    },
    exitCodeList = {
      " 0:every member is ready",
      " 1:a member is not ready, out of reach, cut off from its region, or without its database",
      " 2:a mistake in the command line",
      "69:no node answered",
    },
    footer = {
      "  weir status",
      "  weir status --watch --admin eu-1:7480,eu-2:7480",
      "  weir status -o json | jq '.members[] | select(.degraded)'",
    })
final class StatusCommand implements CliCommand {

  @Mixin private AdminOptions adminOptions = new AdminOptions();

  @Mixin private WatchOption watchOption = new WatchOption();

  /** Returns an empty list if the node is too old to know the route. */
  private static List<RegionView> remoteRegions(RegionAdminClient region) {
    try {
      return region.regions().others();
    } catch (WeirException e) {
      if (e.code() == ErrorCode.UNKNOWN_OPERATION) {
        return List.of();
      }
      throw e;
    }
  }

  @Override
  public int run(CommandContext context) throws InterruptedException {
    try (RegionAdminClient region = adminOptions.open(context)) {
      return watchOption.run(
          context,
          () -> {
            NodeView seen = region.status();
            return new RegionStatusReport(seen, region.statuses(seen), remoteRegions(region));
          });
    }
  }
}

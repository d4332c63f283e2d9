package dev.weir.node.cli.messages;

import dev.weir.messages.ChannelPage;
import dev.weir.messages.Channels;
import dev.weir.messages.WeirException;
import dev.weir.node.chat.importer.NumberOrName;
import dev.weir.node.cli.command.CliClient;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.NodeOptions;
import dev.weir.node.cli.command.Output;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists channels. */
@Command(
    name = "channels",
    header = "Lists channels that hold messages.",
    description =
        "Lists channel numbers in no particular order. On a terminal it also shows the names that"
            + " append and import have stored.",
    footer = {"  weir channels", "  weir channels --limit 10000 -o json"})
public final class ChannelsCommand implements CliCommand {

  private static final int MAX_LIMIT = 1_000_000;

  @Mixin private NodeOptions nodes = new NodeOptions();

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "Number of channels (default: 100).")
  private int limit = 100;

  @Option(
      names = "--after",
      paramLabel = "CHANNEL",
      description = "Continue after this channel, the last one of the previous list.")
  private @Nullable NumberOrName after;

  @Option(names = "--names", description = "Show names in a pipe or file too.")
  private boolean withNames;

  @Override
  public int run(CommandContext context) {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw WeirException.invalid(
          "--limit %d is out of range: use 1 to %d".formatted(limit, MAX_LIMIT));
    }
    List<ChannelId> channels = new ArrayList<>();
    Map<ChannelId, String> names = new HashMap<>();
    Optional<ChannelId> next = Optional.ofNullable(after).map(name -> new ChannelId(name.id()));
    try (CliClient client = nodes.connect(context)) {
      do {
        int left = Math.min(limit - channels.size(), Channels.MAX_LIMIT);
        ChannelPage page = client.execute(new Channels(next, left));
        var lookups = new BestEffortLookups(client);
        List<ChannelId> used = lookups.withoutEmptied(page.channels());
        channels.addAll(used);
        names.putAll(lookups.names(used));
        next = page.next();
      } while (next.isPresent() && channels.size() < limit);
    }
    print(context, channels, names, next);
    return ExitStatus.OK;
  }

  private void print(
      CommandContext context,
      List<ChannelId> channels,
      Map<ChannelId, String> names,
      Optional<ChannelId> next) {
    Output output = context.output();
    if (output.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("channels", channels.stream().map(ChannelId::toString).toList());
      json.put("names", names);
      next.ifPresent(id -> json.put("next", id.toString()));
      output.json(json);
      return;
    }
    // Scripts parse each line as a number.
    boolean showsNames = withNames || context.printsToTerminal();
    for (ChannelId id : channels) {
      String name = showsNames ? names.get(id) : null;
      output.line(name == null ? id.toString() : "%-20s %s".formatted(id, name));
    }
    if (!showsNames && !names.isEmpty()) {
      output.note("with names: weir channels%s --names".formatted(nodes.asGiven()));
    }
    if (channels.isEmpty()) {
      output.note("no channels");
    }
    next.ifPresent(
        id -> output.note("more: weir channels%s --after %s".formatted(nodes.asGiven(), id)));
  }
}

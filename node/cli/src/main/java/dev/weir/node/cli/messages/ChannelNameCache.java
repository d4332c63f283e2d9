package dev.weir.node.cli.messages;

import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.CliClient;
import dev.weir.topology.ChannelId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The names of the channels that {@code weir top} shows. A channel is looked up once while it stays
 * on the list, so a watch does not wait each second for a database that is down.
 */
public final class ChannelNameCache {

  private Set<ChannelId> listed = Set.of();
  private final Map<ChannelId, String> names = new HashMap<>();

  /** The known names of these channels. */
  public Map<ChannelId, String> of(List<ChannelId> channels, Supplier<CliClient> connector) {
    List<ChannelId> added = channels.stream().filter(each -> !listed.contains(each)).toList();
    listed = Set.copyOf(channels);
    names.keySet().retainAll(listed);
    if (!added.isEmpty()) {
      try (CliClient client = connector.get()) {
        names.putAll(new BestEffortLookups(client).names(added));
      } catch (WeirException _) {
        // An operator may have no access to the client ports. The list then shows numbers only.
      }
    }
    return Map.copyOf(names);
  }
}

package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;

/**
 * A page of channel ids.
 *
 * @param next the cursor for the next page; empty on the last page
 */
public record ChannelPage(List<ChannelId> channels, Optional<ChannelId> next) implements Answer {

  public ChannelPage {
    channels = List.copyOf(channels);
  }
}

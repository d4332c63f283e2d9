package dev.weir.node.importer;

import dev.weir.topology.ChannelId;
import java.util.List;

/** The messages of one channel in one window, in ascending order of their ids. */
record Batch(TrackedChannel channel, List<Pending> messages) {

  ChannelId id() {
    return channel.id();
  }

  Batch with(List<Pending> others) {
    return new Batch(channel, others);
  }
}

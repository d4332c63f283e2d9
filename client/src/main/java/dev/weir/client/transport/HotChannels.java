package dev.weir.client.transport;

import dev.weir.client.protocol.Spread;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Member;
import dev.weir.topology.RangeTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Remembers the hot channels whose reads should be spread over several nodes. Each client sticks to
 * one randomly chosen node, so each node coalesces the reads of a part of the clients. Holds the
 * last {@value #MAX_CHANNELS} channels. Event loop only.
 */
final class HotChannels {

  static final int MAX_CHANNELS = 1_024;

  private record Advice(int nodes, long untilNanos) {}

  private final Map<ChannelId, Advice> channels = new LinkedHashMap<>();
  private final Timers timers;
  private final int randomOffset;

  HotChannels(Timers timers, RandomGenerator random) {
    this.timers = timers;
    this.randomOffset = random.nextInt() & Integer.MAX_VALUE;
  }

  /** Records a node's advice, replacing any earlier advice for the channel. */
  void advise(ChannelId channel, Spread spread) {
    channels.remove(channel);
    if (channels.size() >= MAX_CHANNELS) {
      channels.remove(channels.keySet().iterator().next());
    }
    channels.put(
        channel, new Advice(spread.nodes(), timers.nowNanos() + spread.lasting().toNanos()));
  }

  /** The node to read a hot channel from; empty for the owner. */
  Optional<Member> readerOf(ChannelId channel, RangeTable table) {
    Advice advice = channels.get(channel);
    if (advice == null) {
      return Optional.empty();
    }
    if (advice.untilNanos - timers.nowNanos() <= 0) {
      channels.remove(channel);
      return Optional.empty();
    }
    int members = table.members().size();
    int steps = randomOffset % Math.min(advice.nodes, members);
    int owner = table.ownerIndex(table.rangeOf(channel));
    return steps == 0
        ? Optional.empty()
        : Optional.of(table.members().get((owner + steps) % members));
  }

  /** The number of entries, including expired ones. */
  int size() {
    return channels.size();
  }
}

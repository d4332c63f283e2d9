package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Reads the names of channels. The answer omits channels without a name.
 *
 * @param channels 1 to {@value ChannelNames#MAX_CHANNELS}
 */
public record GetChannelNames(List<ChannelId> channels) implements Request<ChannelNames> {

  public GetChannelNames {
    channels = List.copyOf(channels);
    ChannelNames.requireCount(channels.size());
  }

  @Override
  public CompletionStage<ChannelNames> ask(Messages messages, Call call) {
    return messages.channelNames(this, call);
  }

  @Override
  public Optional<ChannelId> routingKey() {
    return Optional.empty();
  }

  @Override
  public Class<ChannelNames> answerType() {
    return ChannelNames.class;
  }

  @Override
  public Kind kind() {
    return Kind.LISTING;
  }
}

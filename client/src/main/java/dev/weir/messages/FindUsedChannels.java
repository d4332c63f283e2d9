package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Asks which of the given channels have ever held a message. The others are empty, so an import
 * need not read their history.
 *
 * @param channels 1 to {@value #MAX_CHANNELS}
 */
public record FindUsedChannels(List<ChannelId> channels) implements Request<ChannelPage> {

  /** The maximum number of channels in one request. */
  public static final int MAX_CHANNELS = 1_000;

  public FindUsedChannels {
    channels = List.copyOf(channels);
    if (channels.isEmpty() || channels.size() > MAX_CHANNELS) {
      throw WeirException.invalid(
          "%d channels: look up 1 to %d at once".formatted(channels.size(), MAX_CHANNELS));
    }
  }

  @Override
  public CompletionStage<ChannelPage> ask(Messages messages, Call call) {
    return messages.findUsedChannels(this, call);
  }

  @Override
  public Optional<ChannelId> routingKey() {
    return Optional.empty();
  }

  @Override
  public Class<ChannelPage> answerType() {
    return ChannelPage.class;
  }

  @Override
  public Kind kind() {
    return Kind.LISTING;
  }
}

package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Stores display names of channels. The last write wins.
 *
 * @param names 1 to {@value ChannelNames#MAX_CHANNELS}, each {@linkplain ChannelNames#isValid
 *     valid}
 */
public record NameChannels(Map<ChannelId, String> names) implements Request<Acknowledged> {

  public NameChannels {
    ChannelNames.requireCount(names.size());
    names = ChannelNames.checked(names);
  }

  @Override
  public CompletionStage<Acknowledged> ask(Messages messages, Call call) {
    return messages.nameChannels(this, call);
  }

  @Override
  public Optional<ChannelId> routingKey() {
    return Optional.empty();
  }

  @Override
  public Class<Acknowledged> answerType() {
    return Acknowledged.class;
  }

  @Override
  public Kind kind() {
    return Kind.BULK_WRITE;
  }
}

package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Reserves many channels for one import of messages. The answer lists the channels with deleted
 * messages, which the import must not restore; {@link ImportInto} returns the deletions. Fails with
 * {@link ErrorCode#IMPORT_UNDER_WAY} if another running import holds one of the channels. If that
 * error has a retry hint, the other import may have claimed at the same moment and may withdraw, so
 * retry for a few seconds.
 *
 * @param importId the random id of the import run
 * @param channels 1 to {@value #MAX_CHANNELS}
 */
public record ImportChannels(UUID importId, List<ChannelId> channels)
    implements Request<ChannelPage> {

  /** The maximum number of channels per request. */
  public static final int MAX_CHANNELS = 1_000;

  public ImportChannels {
    channels = List.copyOf(channels);
    if (channels.isEmpty() || channels.size() > MAX_CHANNELS) {
      throw WeirException.invalid(
          "%d channels: claim 1 to %d at once".formatted(channels.size(), MAX_CHANNELS));
    }
  }

  @Override
  public CompletionStage<ChannelPage> ask(Messages messages, Call call) {
    return messages.importChannels(this, call);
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
    return Kind.BULK_WRITE;
  }
}

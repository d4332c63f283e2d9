package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Claims a channel for an import, and asks which of its messages were deleted. Refused with {@link
 * ErrorCode#IMPORT_UNDER_WAY} while another import that has the channel runs. The claim lasts as
 * long as {@link ImportProgress} keeps the import running.
 *
 * @param importId drawn at random by each run of an import
 * @param from the lowest message that the import will store in the channel from now on
 */
public record ImportInto(ChannelId channel, UUID importId, MessageId from)
    implements Request<ImportDeletions> {

  @Override
  public CompletionStage<ImportDeletions> ask(Messages messages, Call call) {
    return messages.importInto(this, call);
  }

  @Override
  public Optional<ChannelId> routingKey() {
    return Optional.of(channel);
  }

  @Override
  public Class<ImportDeletions> answerType() {
    return ImportDeletions.class;
  }
}
